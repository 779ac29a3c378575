using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Site;

/// <summary><c>swarm site set</c>: changes the quota or the addresses of a link.</summary>
internal static class SetCommand
{
    private sealed record Options(string Name, Func<SiteQuota, SiteQuota> Change, IReadOnlyList<string> Addresses);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("SITE") { Description = "Name of a linked site" };
        QuotaOptions quota = new("Where the inviting site is reached (repeatable)");
        return binder.Bind(
            quota.AddTo(new Command("set", "Change what a linked site is granted; other values stay") { name }),
            parsed => new Options(parsed.GetRequiredValue(name), quota.Read(parsed), quota.Addresses(parsed)),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        SiteStatus old = (await client.Sites.ListAsync(cancellationToken)).Sites
            .FirstOrDefault(one => one.Name == options.Name) ?? throw new SwarmException(
                ErrorCode.BadReference,
                $"No site '{Printable.Of(options.Name, 60)}' is linked. 'swarm site list' shows the names.");
        SiteStatus changed = old with
        {
            Quota = options.Change(old.Quota),
            Addresses = options.Addresses.Count > 0 ? options.Addresses : old.Addresses,
        };
        context.Output.Write(SiteReports.Of(await client.Sites.SetAsync(changed, cancellationToken)));
        return ExitCode.Done;
    }
}
