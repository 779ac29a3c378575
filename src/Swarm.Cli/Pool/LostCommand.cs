using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool lost</c>: lists or forgets what a restore or recovery has lost.</summary>
internal static class LostCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> ids = new("ID") { Description = "Only these, as they are listed (default: all)" };
        Option<bool> forget = new("--forget")
        {
            Description = "Take yours off the list and out of 'swarm status'; an operator forgets those of all users",
        };
        Option<bool> folders = new("--folders") { Description = "List the folders with their outputs instead" };
        return binder.Bind(
            new Command("lost", "List the campaigns and triggers that a restore or recovery has lost")
            {
                ids, forget, folders,
            },
            parsed => new Options(parsed.GetValue(ids) ?? [], parsed.GetValue(forget), parsed.GetValue(folders)),
            (options, context, token) =>
                options.Folders ? ListFoldersAsync(options, context, token) : RunAsync(options, context, token));
    }

    private static async Task<int> ListFoldersAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (options.Forget || options.Ids.Count > 0)
        {
            throw new FormatException("--folders lists all folders and removes none: omit --forget and the ids.");
        }

        using SwarmClient client = context.Connect();
        V1.LostReply report = await SendAsync(client, new() { Folders = true }, cancellationToken);
        context.Output.Write(Report.OfList(Grid.Of(
            report.Folders,
            new Column<V1.LostFolder>("path", "path", one => Cell.Of(one.Path), Rank: Rank.Whole),
            new("agent", "agent", one => Cell.Of(one.Agent), Rank: Rank.Whole))));
        WarnOfAbsent(report, context);
        context.Terminal.WriteMessage(report.Folders.Count == 0
            ? "No running member has outputs of a lost campaign."
            : "Save what you need, remove the folders on their hosts, and repeat this until it lists none.");
        return report.Problems.Count > 0 ? ExitCode.Failed : ExitCode.Done;
    }

    private static void WarnOfAbsent(V1.LostReply report, CommandContext context) => context.Terminal.Warn(
        report.Problems.Select(why => $"a member was left out, so repeat this later: {Printable.Of(why, 600)}"));

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        V1.LostReply report = await SendAsync(client, new(), cancellationToken);
        List<V1.LostSubmission> meant =
            options.Ids.Count == 0 ? [.. report.Lost] : [.. options.Ids.SelectMany(id => Find(id, report)).Distinct()];
        bool forgets = options.Forget && meant.Count > 0;
        if (forgets)
        {
            V1.LostRequest request = new() { Forget = { meant.Select(one => one.Id) } };
            request.Order = client.Connection.ProveRequest($"forget {string.Join(' ', request.Forget)}");
            report = await SendAsync(client, request, cancellationToken);
        }

        List<V1.LostSubmission> shown = forgets ? [.. report.Lost] : meant;
        context.Output.Write(Report.OfList(Grid.Of(
            shown,
            new Column<V1.LostSubmission>("id", "id", one => Cell.Of(one.Id), Rank: Rank.Whole),
            new("kind", "kind", one => Cell.Of(one.IsTrigger ? "trigger" : "campaign"), Rank: Rank.High),
            new("name", "name", one => Cell.Of(one.Name), Rank: Rank.High),
            new("owner", "owner", one => Cell.Of(one.Owner), Rank: Rank.High),
            new("submittedMicros", "submitted", one => Cell.Of(CampaignMapper.At(one.AcceptedMicros)),
                Rank: Rank.High))));
        WarnOfAbsent(report, context);
        int left = meant.Count - shown.Count;
        context.Terminal.WriteMessage(
            meant.Count == 0 ? "No running member knows of a lost campaign or trigger."
            : !forgets ? "Their activities may have run. Submit again what you need, with a new id if the old one is "
                + "taken. Then repeat this with --forget."
            : left > 0 ? $"Forgot {shown.Count} of {meant.Count}. Only their owners or an operator can forget "
                + "those of other users."
            : $"Forgot {shown.Count}.");
        if (!forgets && meant.Any(one => one.IsTrigger))
        {
            context.Terminal.WriteMessage(
                "A trigger that 'swarm trigger list' still shows has lost an update. Add any other again, with "
                + "--existing if it is to take the files that are in its folder by now.");
        }

        return report.Problems.Count > 0 || (left > 0 && options.Ids.Count > 0) ? ExitCode.Failed : ExitCode.Done;
    }

    private static Task<V1.LostReply> SendAsync(
        SwarmClient client, V1.LostRequest request, CancellationToken cancellationToken) =>
        client.Connection.CallAsync((c, r, o) => c.LostSubmissionsAsync(r, o), request, cancellationToken);

    private static V1.LostSubmission[] Find(string id, V1.LostReply report) =>
        report.Lost.Where(one => one.Id == id).ToArray() is [_, ..] found ? found
        : throw new SwarmException(
            ErrorCode.UnknownCampaign, $"'{Printable.Of(id, 60)}' is not an id that 'swarm pool lost' lists.");

    private sealed record Options(IReadOnlyList<string> Ids, bool Forget, bool Folders);
}
