namespace Swarm.TestCampaign;

/// <summary>The SDK method that adds a step.</summary>
internal enum StepKind
{
    Bash,
    Run,
    Map,
    Transfer,
    Approval,
    ForEachLine,
    ForEachFile,
    If,
    Repeat,
    Expand,
}
