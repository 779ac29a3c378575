namespace Swarm.Agent.Execution.Context;

/// <summary>What the calls of a service share with its attempt.</summary>
internal sealed class RunningService(IServicePlace place)
{
    internal IServicePlace Place => place;

    /// <summary>Why a call has killed its process, which is then no failure; null if none has.</summary>
    internal string? EndedFor { get; set; }
}
