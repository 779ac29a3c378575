namespace Swarm.EndToEndTests.Histories;

/// <summary>The command that starts a round.</summary>
internal enum Verb
{
    Run,
    Resume,
    Retry,
    Trigger,
}
