using Swarm.Agent.Runtime;

namespace Swarm.Agent.Control.Administration;

/// <summary>The process-level status of an agent, which the core does not track.</summary>
internal sealed class AgentProcessState
{
    /// <summary>The start time, as a <see cref="TimeProvider"/> timestamp.</summary>
    internal required long StartedAt { get; init; }

    /// <summary>The path of the control socket.</summary>
    internal required string Socket { get; init; }

    /// <summary>The broker's URL, without credentials.</summary>
    internal required Func<string> BrokerUrl { get; init; }

    /// <summary>Whether the broker is a child process of this agent.</summary>
    internal required Func<bool> OwnsBroker { get; init; }

    /// <summary>The number of agents that keep a copy of the log; 0 for an external broker.</summary>
    internal required Func<int> LogCopies { get; init; }

    internal required bool HasOperatorCa { get; init; }

    /// <summary>Keeps the process alive until the result is disposed.</summary>
    internal required Func<IDisposable> DelayExit { get; init; }

    /// <summary>A description of what the broker's acknowledgement guarantees.</summary>
    internal required string Durability { get; init; }

    /// <summary>The agent's simulated location in a lab; empty otherwise.</summary>
    internal required string Lab { get; init; }

    /// <summary>What the lab's rules have affected, for each reason listed in control.proto.</summary>
    internal required Func<(string Reason, long Count)[]> LabImpaired { get; init; }

    /// <summary>The number of messages sent to peers.</summary>
    internal required Func<long> PeerMessagesSent { get; init; }

    /// <summary>How far the broker's clock is ahead of this host's; null while the broker is unreachable.</summary>
    internal required Func<CancellationToken, Task<TimeSpan?>> ClockAhead { get; init; }

    /// <summary>Delivers commands to the core.</summary>
    internal required AgentMailbox Mailbox { get; init; }

    /// <summary>The number of dropped peer messages for each reason listed in control.proto.</summary>
    internal required Func<long, (string Reason, long Count)[]> PeerMessagesDropped { get; init; }

    /// <summary>The number of log entries ignored as invalid.</summary>
    internal required Func<long> EntriesIgnored { get; init; }

    /// <summary>Why the agent must not stop now (others use its broker); null if it may.</summary>
    internal required Func<CancellationToken, Task<string?>> GetStopRefusal { get; init; }

    /// <summary>Called to request a stop.</summary>
    internal required Action<ShutdownRequest> StopRequested { get; init; }

    /// <summary>Called to request a restart, which it may refuse.</summary>
    internal required Func<CancellationToken, Task> RequestRestart { get; init; }

    /// <summary>The number of its workers.</summary>
    internal required Func<int> Workers { get; init; }

    internal bool IsStopping { get; set; }
}
