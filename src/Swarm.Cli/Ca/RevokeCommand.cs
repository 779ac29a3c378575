using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca revoke</c>: revokes certificates.</summary>
internal static class RevokeCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(
        string NameOrSerial, bool IsUser, string Why, string? Folder, bool KeepEnrolled, bool KeepRunning);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> which = new("NAME|SERIAL")
        {
            Description = "A name, to revoke all certificates issued to it so far, or one serial number",
        };
        Option<bool> user = new("--user") { Description = "NAME is a user, not an agent" };
        Option<string> why = new("--why")
        {
            Description = "Reason, shown to the certificate's holder when it is rejected",
            HelpName = "TEXT",
            DefaultValueFactory = _ => "no reason given",
        };
        Option<bool> keep = new("--keep-enrolled")
        {
            Description = "NAME is an issuer: keep the agents that it enrolled and that have joined the swarm",
        };
        Option<bool> keepRunning = new("--keep-running")
        {
            Description = "NAME is a user: let the running steps finish, instead of canceling the campaigns",
        };
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command(
                "revoke",
                "Revoke certificates. The selected agent and those on this host propagate the revocation; "
                + "connections that use a revoked certificate are closed. The name can enrol again with a new token")
            {
                which,
                user,
                why,
                keep,
                keepRunning,
                folder,
            },
            parsed => new Options(
                parsed.GetRequiredValue(which), parsed.GetValue(user), parsed.GetValue(why)!, parsed.GetValue(folder),
                parsed.GetValue(keep), parsed.GetValue(keepRunning)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string folder = Path.GetFullPath(options.Folder ?? new CaFolders(context).Authority);
        PrincipalKind kind = options.IsUser ? PrincipalKind.User : PrincipalKind.Agent;
        V1.ExchangeTrustReply? swarm = await TrustListPublisher.CatchUpAsync(folder, context, cancellationToken);
        Dictionary<string, string>? spared = options.KeepEnrolled ? FindSpared(options, swarm) : null;
        Authority.Revoke(folder, kind, options.NameOrSerial, options.Why, context.Time, spared);
        if (!options.IsUser && spared is null
            && await MayMeanUserAsync(options.NameOrSerial, folder, swarm is not null, context, cancellationToken))
        {
            kind = PrincipalKind.User;
            Authority.Revoke(folder, kind, options.NameOrSerial, options.Why, context.Time);
            context.Terminal.Warn(
                [$"no agent '{options.NameOrSerial}' is known, so any user of that name is revoked too"]);
        }

        string[] told = await TrustListPublisher.PublishAsync(folder, swarm is not null, context, cancellationToken);
        Report report = new Report()
            .Field("revoked", "revoked", options.NameOrSerial)
            .Field("told", "notified", Cell.Of(told))
            .WithQuiet(options.NameOrSerial);
        if (spared is not null)
        {
            report.Field("kept", "still trusted", Cell.Of([.. spared.Keys.Order(StringComparer.Ordinal)]));
        }

        string? user = EnrolmentAdmin.OfAuthority(folder, context.Time).Certificates
            .FirstOrDefault(one => one.Kind == PrincipalKind.User
                && one.Serial.Equals(options.NameOrSerial, StringComparison.OrdinalIgnoreCase))?.Name
            ?? (kind == PrincipalKind.User ? options.NameOrSerial : null);
        int exitCode = user is null
            ? ExitCode.Done : await CancelCampaignsAsync(user, options, report, context, cancellationToken);
        context.Output.Write(report);
        return exitCode;
    }

    // The campaigns that the user signed with another certificate, which is still valid, go on.
    private static async Task<int> CancelCampaignsAsync(
        string user, Options options, Report report, CommandContext context, CancellationToken cancellationToken)
    {
        List<string> canceled = [];
        List<string>? running = null;
        try
        {
            using SwarmClient client = context.Silent.Connect();
            var campaigns = await client.UnfinishedCampaignsAsync(user, cancellationToken);
            running = [.. campaigns.Select(one => one.Id)];
            foreach ((string id, _) in campaigns.Where(one => one.IsRevoked && !options.KeepRunning))
            {
                await client.CancelCampaignAsync(
                    id, $"its owner was revoked: {options.Why}", now: true, cancellationToken);
                canceled.Add(id);
                running.Remove(id);
            }

            if (running is [var first, ..])
            {
                context.Terminal.WriteMessage($"To end a campaign that still runs: swarm campaign cancel {first}");
            }

            return ExitCode.Done;
        }
        catch (SwarmException failure)
        {
            context.Terminal.WriteMessage(
                $"The campaigns of {user} may still run: {failure.Message.TrimEnd('.')}. Run this command again, or "
                + "cancel them as an operator with 'swarm campaign cancel'.");

            // A CA may be offline by design.
            return running is null ? ExitCode.Done : ExitCode.Failed;
        }
        finally
        {
            if (running is not null)
            {
                report.Field("canceled", "canceled", Cell.Of([.. canceled]))
                    .Field("running", "still running", Cell.Of([.. running]));
            }
        }
    }

    // A forgotten --user must not leave a user's access behind a report of success. A restored CA knows no users.
    private static async Task<bool> MayMeanUserAsync(
        string name, string folder, bool isReachable, CommandContext context, CancellationToken cancellationToken)
    {
        PrincipalKind[] issued = [.. EnrolmentAdmin.OfAuthority(folder, context.Time).Certificates
            .Where(one => one.Name == name).Select(one => one.Kind)];
        if (!AgentId.TryParse(name, out _) || issued.Any(kind => kind != PrincipalKind.User)
            || HostEnrolment.IsEnrolled(context.StateOf(name))
            || HostEnrolment.UserIn(context.Locator.UserFolder) == name)
        {
            return false;
        }

        try
        {
            using SwarmClient? client = isReachable ? context.Silent.Connect() : null;
            return client is null ? issued.Length > 0
                : (await client.AgentsAsync(all: true, cancellationToken)).Agents.All(one => one.Agent != name);
        }
        catch (SwarmException)
        {
            return issued.Length > 0;
        }
    }

    private static Dictionary<string, string> FindSpared(Options options, V1.ExchangeTrustReply? swarm) =>
        options.IsUser ? throw new FormatException("A user enrols nobody: omit --keep-enrolled.")
        : swarm is null ? throw new SwarmException(
            ErrorCode.PeerUnreachable,
            "Nothing was revoked: --keep-enrolled needs a running agent of this release. Name one with --agent.")
        : swarm.AgentKeys.Where(agent => agent.Key != options.NameOrSerial).ToDictionary();
}
