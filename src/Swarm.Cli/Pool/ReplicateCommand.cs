using System.CommandLine;
using Swarm.Agent.Security.Administration;
using Swarm.Cli.Ca;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Pool;

/// <summary>
/// <c>swarm pool replicate</c> and <c>replace</c>. Both request a set of replicas and follow the agents' work, which
/// continues if the command is interrupted.
/// </summary>
internal static class ReplicateCommand
{
    private static readonly TimeSpan s_defaultIssuerGrant = EnrolmentAdmin.LongestValidity;
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_offerTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_outageTimeout = TimeSpan.FromMinutes(3);

    private sealed record Options(Func<PoolStatus, string[]> Agents, TimeSpan IssuerGrant, string? Authority);

    internal static Command CreateReplicate(CommandBinder binder)
    {
        Argument<string[]> agents = new("AGENT")
        {
            Description = "Three or five running agents, including the one that runs the broker",
            Arity = ArgumentArity.ZeroOrMore,
        };
        Option<bool> automatic = new("--auto")
        {
            Description = "Instead of naming them: replicate when two more members have issuer grants, and keep a "
                + "backup at the first until then",
        };
        Command command = new(
            "replicate",
            "Keep the log on three or five agents, so that the swarm survives the loss of any host. Writes pause "
            + "while the log is copied. Run it again to renew the replicas' issuer grants") { agents, automatic };
        command.Validators.Add(result =>
        {
            if (result.GetValue(automatic) == (result.GetValue(agents) is { Length: > 0 }))
            {
                result.AddError("Either name three or five agents, or pass --auto.");
            }
        });
        return Bind(binder, command, parsed => _ => parsed.GetValue(agents) ?? []);
    }

    internal static Command CreateReplace(CommandBinder binder)
    {
        Argument<string> old = new("OLD") { Description = "The replica to retire, running or not" };
        Argument<string> next = new("NEW") { Description = "The running agent that takes its place" };
        return Bind(
            binder,
            new Command("replace", "Replace a dead or retiring replica of the log") { old, next },
            parsed => status => Replace(status, parsed.GetRequiredValue(old), parsed.GetRequiredValue(next)));
    }

    /// <summary>Orders the broker's host to replicate the log when three trusted hosts are members.</summary>
    internal static async Task AutomateAsync(SwarmClient client, string host, CancellationToken cancellationToken)
    {
        if (!(await PoolStatus.ReadAsync(client, cancellationToken)).IsAutomatic)
        {
            await ChangeAsync(client, [host], isAutomatic: true, cancellationToken);
        }
    }

    // Returns null if the agents are the replicas already.
    private static async Task<PoolStatus.Change?> ChangeAsync(
        SwarmClient client, string[] agents, bool isAutomatic, CancellationToken cancellationToken)
    {
        V1.ChangeReplicasRequest request = new()
        {
            Agents = { agents },
            IsAutomatic = isAutomatic,
            Order = client.Connection.ProveRequest($"replicate {string.Join(' ', agents)}"),
        };
        return PoolStatus.ChangeOf(
            await client.Connection.CallAsync((c, r, o) => c.ChangeReplicasAsync(r, o), request, cancellationToken));
    }

    private static Command Bind(
        CommandBinder binder, Command command, Func<ParseResult, Func<PoolStatus, string[]>> agents)
    {
        Option<TimeSpan> lifetime =
            CaOptions.Span(
                "--good-for", "Lifetime of the replicas' issuer grants, if the swarm has a CA", s_defaultIssuerGrant);
        Option<string?> folder = CaOptions.Folder();
        command.Add(lifetime);
        command.Add(folder);
        return binder.Bind(
            command, parsed => new Options(agents(parsed), parsed.GetValue(lifetime), parsed.GetValue(folder)),
            RunAsync);
    }

    private static string[] Replace(PoolStatus status, string old, string next)
    {
        string[] replicas = [.. status.Copies.Select(copy => copy.Agent)];
        string? problem = !status.IsReplicated ? "The log is not replicated. Run 'swarm pool replicate A B C' first."
            : !replicas.Contains(old)
                ? $"'{Printable.Of(old, 60)}' is not a replica. The replicas are {string.Join(", ", replicas)}."
            : replicas.Contains(next) ? $"{next} is a replica already. Name another agent."
            : null;
        return problem is null
            ? [.. replicas.Select(name => name == old ? next : name)]
            : throw new SwarmException(ErrorCode.BadReference, problem);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        PoolStatus status = await PoolStatus.ReadAsync(client, cancellationToken);
        string[] agents = options.Agents(status);
        if (agents.Length == 0)
        {
            await AutomateAsync(client, status.Copies is [var host, ..] ? host.Agent : "", cancellationToken);
            context.Output.Write(StatusCommand.ReportOf(await PoolStatus.ReadAsync(client, cancellationToken)));
            return ExitCode.Done;
        }

        string[] retired = [.. status.Copies.Select(copy => copy.Agent).Except(agents)];
        PoolStatus.Change? change =
            status.Pending is { Problem: "" } running && running.Agents.Order().SequenceEqual(agents.Order())
            ? running : await ChangeAsync(client, agents, isAutomatic: false, cancellationToken);
        if (change is not null)
        {
            if (status.Reply.HasOperatorCa)
            {
                status = await FollowAsync(client, change, untilOffered: true, context.Time, cancellationToken);
                await GrantEarlyAsync(client, status, options, context, cancellationToken);
            }

            context.Terminal.WriteMessage(
                $"Moving the log to {string.Join(", ", agents)}. This continues if you interrupt the command; "
                + "'swarm pool status' shows the result.");
            status = await FollowAsync(client, change, untilOffered: false, context.Time, cancellationToken);
        }
        else
        {
            status = await PoolStatus.ReadAsync(client, cancellationToken);
        }

        if (status.Reply.HasOperatorCa)
        {
            await GrantAsync(client, status, options, context, cancellationToken);
            context.Terminal.WriteMessage(retired.Select(name => $"If {name} is gone for good, run 'swarm agent evict "
                + $"{name}' and 'swarm ca revoke {name} --keep-enrolled'."));
        }

        context.Output.Write(StatusCommand.ReportOf(status));
        return ExitCode.Done;
    }

    // The grants are the only step that needs this command. A replica installs its grant when the change completes.
    private static async Task GrantEarlyAsync(
        SwarmClient client, PoolStatus status, Options options, CommandContext context,
        CancellationToken cancellationToken)
    {
        try
        {
            await GrantAsync(
                client, status with { Copies = status.Offers }, options, context.Silent, cancellationToken);
        }
        catch (SwarmException)
        {
            // Writes may be paused already. The grants are repeated at the end, which reports any other cause.
            context.Terminal.WriteMessage("The replicas have no issuer grants yet. If you interrupt this, repeat it.");
        }
    }

    private static async Task<PoolStatus> FollowAsync(
        SwarmClient client, PoolStatus.Change change, bool untilOffered, TimeProvider time,
        CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        long availableAt = began;
        while (true)
        {
            PoolStatus status = await PoolStatus.ReadAsync(client, cancellationToken);
            if (status is { Pending: null, IsAvailable: true, IsReplicated: true }
                && status.Copies.Select(copy => copy.Agent).Order().SequenceEqual(change.Agents.Order()))
            {
                return status;
            }

            string? problem = status.Pending is not { } pending || pending.Id < change.Id ? null
                : pending.Id > change.Id ? "another request has replaced this one"
                : pending.Problem.Length > 0 ? pending.Problem
                : pending.Silent.Count > 0 && time.GetElapsedTime(began) > s_offerTimeout
                    ? $"{string.Join(", ", pending.Silent)} did not answer: start or upgrade it, or name another agent"
                : null;
            if (problem is not null)
            {
                throw new SwarmException(
                    ErrorCode.BrokerRefused,
                    status.IsReplicated
                        ? $"The replacement failed. {problem}. The old replica may have left the cluster already; "
                            + "'swarm pool status' shows that."
                        : $"The replicas were not changed. {problem}.");
            }

            // Without the log, no agent can report a failure.
            availableAt = status.IsAvailable ? time.GetTimestamp() : availableAt;
            if (time.GetElapsedTime(availableAt) > s_outageTimeout)
            {
                throw new SwarmException(
                    ErrorCode.BrokerUnavailable,
                    "The log does not answer, and the change waits for it. 'swarm pool status' names the remedy.");
            }

            if (untilOffered && status.Pending is { Silent.Count: 0 } offered && offered.Id == change.Id)
            {
                return status;
            }

            await Task.Delay(s_pollInterval, time, cancellationToken);
        }
    }

    private static async Task GrantAsync(
        SwarmClient client, PoolStatus status, Options options, CommandContext context,
        CancellationToken cancellationToken)
    {
        string authority = Path.GetFullPath(options.Authority ?? new CaFolders(context).Authority);
        string names = string.Join(' ', status.Copies.Select(copy => copy.Agent));
        if (options.Authority is null && !Directory.Exists(authority))
        {
            context.Terminal.WriteMessage(
                "Warning: the CA is not on this host, so replicas without an issuer grant cannot enrol or renew "
                + $"agents. Run 'swarm pool replicate {names}' where it is, or add --folder DIR.");
            return;
        }

        await TrustListPublisher.CatchUpAsync(authority, context, cancellationToken);
        foreach (PoolStatus.Copy copy in status.Copies)
        {
            if (copy.Replica.DelegationProof is { } proof)
            {
                string certificate = await IssuerGrantRequests.GrantAsync(
                    authority, copy.Agent, copy.Replica.DelegationRequest.ToByteArray(),
                    [.. proof.Certificates.Select(one => one.Memory)], proof.Signature.Memory, options.IssuerGrant,
                    context.Time, cancellationToken);
                V1.GrantDelegationRequest grant = new() { Certificate = certificate };
                await client.Connection.CallAsync((c, r, o) => c.GrantDelegationAsync(r, o), grant, cancellationToken);
            }
        }

        DateTimeOffset until = context.Time.GetUtcNow() + options.IssuerGrant;
        context.Terminal.WriteMessage(until < EnrolmentAdmin.OfAuthority(authority, context.Time).Report.NotAfter
            ? $"The replicas may enrol and renew agents until {until:yyyy-MM-dd}. To extend that, run 'swarm pool "
                + $"replicate {names}' again."
            : "The replicas may enrol and renew agents for as long as the CA is valid.");
    }
}
