using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>What every verb needs beside its own options.</summary>
internal sealed record CommandContext
{
    /// <summary>Where it speaks.</summary>
    internal required Terminal Terminal { get; init; }

    /// <summary>How its answer is wanted.</summary>
    internal required OutputForm Form { get; init; }

    /// <summary>Writes its answer.</summary>
    internal required IOutput Output { get; init; }

    /// <summary>What <c>--agent</c> says; null when it is not there.</summary>
    internal required string? Agent { get; init; }

    /// <summary>The local agent's folder under <c>--local</c>; else null.</summary>
    internal LocalFolder? Local { get; init; }

    /// <summary>Finds agents.</summary>
    internal required AgentLocator Locator { get; init; }

    /// <summary>Reads an environment variable.</summary>
    internal required Func<string, string?> Variable { get; init; }

    /// <summary>The clock.</summary>
    internal required TimeProvider Time { get; init; }

    /// <summary>What to add to a command that is suggested, so that it asks the same agent.</summary>
    internal string AgentFlag =>
        Local is not null ? $" {LocalOption.Name}" : Agent is null ? "" : $" --agent {ShellWords.Quote(Agent)}";

    /// <summary>Whether an agent was named, by a flag or a variable, or one runs on this machine.</summary>
    internal bool HasAgent =>
        Local is not null || !string.IsNullOrWhiteSpace(Agent)
        || !string.IsNullOrEmpty(Variable(AgentLocator.AgentVariable)) || Locator.Local().Count > 0;

    /// <summary>The same for a verb that is a step of another: it talks, and its answer is not written.</summary>
    internal CommandContext ForStep => this with { Output = new QuietOutput(TextWriter.Null) };

    /// <summary>A client of any of the agents that were named.</summary>
    internal SwarmClient Connect() => SwarmClient.Connect(LocateAll());

    /// <summary>A client of one agent that is meant in person.</summary>
    /// <param name="name">
    /// The agent as the command line's own argument names it; null for what is common to all verbs.
    /// </param>
    internal SwarmClient ConnectTo(string? name) => SwarmClient.Connect([Locate(name)]);

    /// <summary>The address of one agent that is meant in person.</summary>
    internal AgentAddress Locate(string? name) => LocateAll(name)[0];

    /// <summary>The addresses of the agents that were named; any of them will do.</summary>
    internal IReadOnlyList<AgentAddress> LocateAll(string? name = null)
    {
        if (Local is null)
        {
            return Locator.Locate(name ?? Agent, Terminal.Say);
        }

        LocalOption.RefuseOther(name);
        return Local is { Process: not null, Address: { } address } ? [address]
            : throw new SwarmException(
                ErrorCode.PeerUnreachable,
                "The local agent is not running. It runs only while a command or a campaign uses it; its state is in "
                + $"'{Local.Path}'.");
    }
}
