using Swarm.Cli.Campaign;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>The services and global options that every command receives.</summary>
internal sealed record CommandContext
{
    internal required Terminal Terminal { get; init; }

    /// <summary>The requested output format.</summary>
    internal required OutputForm Form { get; init; }

    /// <summary>Writes the command's result.</summary>
    internal required IOutput Output { get; init; }

    /// <summary>The value of <c>--agent</c>, or null.</summary>
    internal required string? Agent { get; init; }

    /// <summary>The local agent's folder under <c>--local</c>; else null.</summary>
    internal LocalFolder? Local { get; init; }

    /// <summary>Finds agents.</summary>
    internal required AgentLocator Locator { get; init; }

    /// <summary>Reads an environment variable.</summary>
    internal required Func<string, string?> Variable { get; init; }

    /// <summary>The clock.</summary>
    internal required TimeProvider Time { get; init; }

    /// <summary>Compiles campaign files.</summary>
    internal required CampaignCompiler Compiler { get; init; }

    /// <summary>The campaign program that starts beside the local agent; null if none does.</summary>
    internal EarlyProgram? Early { get; init; }

    /// <summary>The command line, with its options for pipelines.</summary>
    internal PipelineFlags Pipeline { get; init; } = PipelineFlags.None;

    /// <summary>The warnings about expiry that were printed, so that none repeats; null prints none.</summary>
    internal HashSet<string>? Notices { get; init; }

    /// <summary>The flag to append to a suggested command so that it uses the same agent.</summary>
    internal string AgentFlag =>
        Local is not null ? $" {LocalOption.Name}" : Agent is null ? "" : $" --agent {ShellWords.Quote(Agent)}";

    /// <summary>Whether an agent was named, runs on this machine, or is remembered.</summary>
    internal bool HasAgent => HasOwnAgent || Locator.Members().Count > 0;

    /// <summary>Whether commands go to the members that this user remembers.</summary>
    internal bool UsesMembers => File.Exists(Locator.MembersFile) && !HasOwnAgent;

    private bool HasOwnAgent =>
        Local is not null || !string.IsNullOrWhiteSpace(Agent)
        || !string.IsNullOrEmpty(Variable(AgentLocator.AgentVariable)) || Locator.Local().Count > 0;

    /// <summary>
    /// A context for a command that runs as a step of another: messages are printed, but the result is discarded.
    /// </summary>
    internal CommandContext ForStep => this with { Output = new QuietOutput(TextWriter.Null) };

    /// <summary>A context whose messages are discarded.</summary>
    internal CommandContext Silent =>
        this with { Terminal = new(TextWriter.Null, TextWriter.Null, false, false), Notices = null };

    /// <summary>The state folder of an agent of this account: the remembered one, or else the default.</summary>
    internal string StateOf(string name) => Cli.Agent.RememberedSettings.StateOf(name, Locator);

    /// <summary>Creates a client that fails over among the selected agents.</summary>
    internal SwarmClient Connect()
    {
        SwarmClient client = SwarmClient.Connect(LocateAll());
        client.Connection.OnNote = Terminal.WriteMessage;
        return client;
    }

    /// <summary>Creates a client of one specific agent.</summary>
    /// <param name="name">The agent named by the command's own argument; null to use the global selection.</param>
    internal SwarmClient ConnectTo(string? name) => SwarmClient.Connect([Locate(name)]);

    /// <summary>The address of one specific agent.</summary>
    internal AgentAddress Locate(string? name) => name is null && UsesMembers
        ? throw new SwarmException(
            ErrorCode.PeerUnreachable,
            Locator.DescribeStarting()
                ?? "No agent runs on this machine, and this command is for one agent. Name it with --agent HOST:PORT; "
                + "'swarm agent list' shows the addresses.")
        : LocateAll(name)[0];

    /// <summary>The addresses of the selected agents, which are interchangeable.</summary>
    internal IReadOnlyList<AgentAddress> LocateAll(string? name = null)
    {
        if (Local is null)
        {
            if (Notices is not null && Sdk.Wire.HealthClient.OfUser(Locator.UserFolder, Time.GetUtcNow()) is { } user
                && Notices.Add(user.What))
            {
                Terminal.Warn([$"{user}"]);
            }

            return Locator.Locate(name ?? Agent, Terminal.WriteMessage);
        }

        LocalOption.RefuseOther(name);
        return Local is { Process: not null, Address: { } address } ? [address]
            : throw new SwarmException(
                ErrorCode.PeerUnreachable,
                "The local agent is not running. It runs only while a command or a campaign uses it; its state is in "
                + $"'{Local.Path}'.");
    }
}
