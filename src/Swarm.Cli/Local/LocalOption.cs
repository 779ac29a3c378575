using System.CommandLine;
using System.Text.RegularExpressions;
using Swarm.Agent.Platform;
using Swarm.Model;

namespace Swarm.Cli.Local;

/// <summary>The flag <c>--local</c>: runs a command against the user's private agent on this host.</summary>
internal static partial class LocalOption
{
    /// <summary>The flag.</summary>
    internal const string Name = "--local";

    /// <summary>Creates the option for one command.</summary>
    internal static Option<bool> Create(LocalUse use) => new(Name)
    {
        Description = use == LocalUse.Manage
            ? "Select the private agent that --local starts on this machine"
            : "Use a private agent on this machine, which is started and stopped as needed",
    };

    /// <summary>Runs a command's work with the local agent, and returns its exit code.</summary>
    /// <exception cref="FormatException">Another agent is named too.</exception>
    internal static async Task<int> RunAsync(
        LocalUse use,
        CommandContext context,
        Func<CommandContext, CancellationToken, Task<int>> work,
        CancellationToken cancellationToken)
    {
        RefuseOther(context.Agent);
        LocalFolder folder = LocalFolder.Of(context.Locator, Environment.MachineName);
        await using LocalLease? lease =
            use == LocalUse.Manage ? null : await LocalLease.AcquireAsync(folder, context, cancellationToken);
        if (use == LocalUse.Write
            && GetDurabilityRisk(
                FileSystemKind.Of(folder.Path) is { IsNetwork: true } network ? network.Name : null,
                lease!.Status.Broker.Durability) is { } reason)
        {
            context.Terminal.WriteMessage(
                $"Warning: the local agent's state may not be durable: {reason}. A power cut may lose recent "
                + "progress. To avoid that, set XDG_STATE_HOME to a folder on a local ext4 disk.");
        }

        context.Terminal.Warn(use == LocalUse.Write ? LocalVariables.WarningsFor(folder, context.Variable) : []);
        try
        {
            Task<int> WorkAsync(CancellationToken token) => work(context with { Local = folder }, token);
            return await (lease?.RunAsync(WorkAsync, cancellationToken) ?? WorkAsync(cancellationToken));
        }
        catch (SwarmException refusal) when (WithFlag(refusal.Message) is var message && message != refusal.Message)
        {
            throw new SwarmException(refusal.Code, message, refusal);
        }
        catch (IOException refusal) when (WithFlag(refusal.Message) is var message && message != refusal.Message)
        {
            throw new IOException(message, refusal.InnerException);
        }
    }

    /// <summary>Refuses an agent that is named beside <c>--local</c>.</summary>
    /// <exception cref="FormatException">One is named.</exception>
    internal static void RefuseOther(string? agent)
    {
        if (agent is not null)
        {
            throw new FormatException(
                $"--local and '{Printable.Of(agent, 60)}' name different agents. Use only one of them.");
        }
    }

    /// <summary>Why the agent's state may not survive a power cut; null when it does.</summary>
    /// <param name="networkFormat">The network file system that holds the state, if one does.</param>
    /// <param name="durability">What the agent reports of its broker.</param>
    internal static string? GetDurabilityRisk(string? networkFormat, string durability) =>
        networkFormat is not null ? $"it is on a network file system ({networkFormat})"
        : durability.StartsWith("durable", StringComparison.Ordinal) ? null
        : LossAccepted().Replace(durability, "$1");

    /// <summary>
    /// Adds the flag to the commands that a message suggests: the agent does not know how it was reached.
    /// </summary>
    internal static string WithFlag(string message) => SuggestedCommand().Replace(message, $"$1 {Name}'");

    [GeneratedRegex(@"^not durable \((.*); data loss accepted\)$")]
    private static partial Regex LossAccepted();

    [GeneratedRegex(@"('swarm (?:campaign|activity|data|plugin|agent (?=list|status))(?:(?!--local)[^'\n])*)'")]
    private static partial Regex SuggestedCommand();
}
