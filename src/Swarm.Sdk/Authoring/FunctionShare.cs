namespace Swarm.Sdk.Authoring;

/// <summary>How many steps of a campaign are C# functions.</summary>
internal enum FunctionShare
{
    None,
    Some,
    All,
}
