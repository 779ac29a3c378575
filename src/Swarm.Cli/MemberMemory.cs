using System.Text;
using Swarm.Agent.Platform;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli;

/// <summary>Keeps the addresses by which a user without an agent reaches the swarm, whichever member is lost.</summary>
internal static class MemberMemory
{
    private const int MaxMembers = 8;
    private const int SafeMembers = 3;

    private static readonly TimeSpan s_maxAge = TimeSpan.FromMinutes(1);

    internal static Task SaveAsync(IEnumerable<string> addresses, AgentLocator locator)
    {
        string text = string.Concat(addresses.Distinct().Take(MaxMembers).Select(address => address + "\n"));
        return DurableFile.ReplaceAsync(
            locator.MembersFile, file => file.WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask());
    }

    /// <summary>Saves the address that answers, then the oldest members, then the earlier addresses.</summary>
    /// <exception cref="SwarmException">No agent answers.</exception>
    internal static async Task RefreshAsync(
        SwarmClient client, CommandContext context, CancellationToken cancellationToken)
    {
        AgentRoster roster = await client.AgentsAsync(all: false, cancellationToken);
        IEnumerable<string> addresses = roster.Agents.Where(agent => agent.State is "self" or "member")
            .OrderBy(agent => agent.Incarnation).Select(agent => agent.Endpoint)
            .Prepend(client.Agent).Concat(context.Locator.Members().Select(member => member.Text));
        await SaveAsync(addresses.Where(address => HostPort.Read(address) is not null), context.Locator);
    }

    /// <summary>Refreshes the list before a command, if it is old or short, or lacks the member named.</summary>
    internal static async Task KeepCurrentAsync(CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            if (context.UsesMembers
                ? context.Time.GetUtcNow() - File.GetLastWriteTimeUtc(context.Locator.MembersFile) > s_maxAge
                    || context.Locator.Members().Count < SafeMembers
                : context.Agent is { } named && HostPort.Read(named) is not null
                    && context.Locator.Members() is [_, ..] known && known.All(member => member.Text != named))
            {
                using SwarmClient client = context.Connect();
                await RefreshAsync(client, context, cancellationToken);
            }
        }
        catch (Exception failure) when (
            failure is SwarmException or IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // The command reports what prevents its work, and the next one tries again.
        }
    }
}
