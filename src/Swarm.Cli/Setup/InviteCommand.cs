using System.CommandLine;
using Google.Protobuf;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Users;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Ca;
using Swarm.Cli.Output;
using Swarm.Cli.Pool;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Setup;

/// <summary><c>swarm invite</c>: prints an invitation, which it leaves with an issuer.</summary>
internal static class InviteCommand
{
    private const int MaxAsked = 16;

    // The first protocol in which a replica is rebuilt under its name.
    private const int RebuildProtocol = 24;

    private static readonly TimeSpan s_defaultValid = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_maxValid = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_userLifetime = TimeSpan.FromDays(365);

    /// <summary>The command's options.</summary>
    internal sealed record Options(string Name, bool IsUser, bool IsTrusted, TimeSpan Valid, string? Folder)
    {
        internal PrincipalKind Kind =>
            IsUser ? PrincipalKind.User : IsTrusted ? PrincipalKind.Issuer : PrincipalKind.Agent;
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "Name of the new agent or user" };
        Option<bool> user = new("--user") { Description = "Invite a colleague, whose programs run in a sandbox" };
        Option<bool> trusted = new("--trusted")
        {
            Description = "The host may hold the log and enrol others. A user gets no sandbox, and can read your keys",
        };
        Option<TimeSpan> valid = CaOptions.Span("--valid", "Lifetime of the invitation, up to 7d", s_defaultValid);
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command("invite", "Print a single-use invitation for 'swarm join'; send it over a secure channel")
            {
                name, trusted, user, valid, folder,
            },
            parsed => new Options(
                parsed.GetRequiredValue(name),
                parsed.GetValue(user),
                parsed.GetValue(trusted),
                parsed.GetValue(valid) <= s_maxValid ? parsed.GetValue(valid)
                    : throw new FormatException("An invitation lasts at most seven days. Shorten --valid."),
                parsed.GetValue(folder)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Name);
        (AgentAddress address, string issuer, string endpoint) =
            await FindIssuerAsync(options, context, cancellationToken);
        string authority = Path.GetFullPath(options.Folder ?? new CaFolders(context).Authority);
        if (options.Kind != PrincipalKind.Agent && Directory.Exists(authority))
        {
            await TrustListPublisher.CatchUpAsync(authority, context, cancellationToken);
        }

        using SwarmClient client = SwarmClient.Connect([address]);
        TimeSpan lifetime = options.IsUser ? s_userLifetime : EnrolmentAdmin.LongestValidity;
        TokenRequest request = new(options.Kind, options.Name, options.Valid, lifetime, endpoint)
        {
            Groups = options.IsUser ? [options.IsTrusted ? UserGroups.Founders : UserGroups.Sandboxed] : [],
        };
        IReadOnlyList<AgentEntry> agents = (await client.AgentsAsync(all: true, cancellationToken)).Agents;
        if (!options.IsUser && agents.Any(agent => agent.Agent == options.Name && agent.State == "evicted"))
        {
            // A pardon would also admit the earlier host, whose certificate may be valid.
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{options.Name}' was evicted. First run 'swarm agent pardon {options.Name}', and before that 'swarm "
                + $"ca revoke {options.Name} --keep-enrolled' if its earlier host must stay out.");
        }

        byte[] check = options.IsUser || !JoinCheck.RunsOn(issuer, agents) ? []
            : await JoinCheck.SignAsync(client, issuer, options.Name, cancellationToken);
        Inviter inviter = new(context.Locator.UserFolder, authority, context.Time);
        (string text, Digest hash, byte[] parcel) = await inviter.InviteAsync(request, check, cancellationToken);
        V1.KeepInvitationRequest invitation = new()
        {
            Kind = CaOptions.Of(options.Kind).Text,
            Name = options.Name,
            TokenHash = hash.ToString(),
            Parcel = ByteString.CopyFrom(parcel),
            ValidMicros = (long)options.Valid.TotalMicroseconds,
        };
        await KeepAsync(client, invitation, cancellationToken);
        Print(text, issuer, options, context);
        return ExitCode.Done;
    }

    // An empty request only asks for the agent's name and address, which it gives if it is an issuer.
    private static Task<V1.KeepInvitationReply> KeepAsync(
        SwarmClient client, V1.KeepInvitationRequest request, CancellationToken cancellationToken) =>
        client.Connection.CallAsync((c, r, o) => c.KeepInvitationAsync(r, o), request, cancellationToken);

    // The invitation is the only line of output, so that it can be piped or copied.
    private static void Print(string text, string issuer, Options options, CommandContext context)
    {
        if (options is { IsUser: true, IsTrusted: true })
        {
            context.Terminal.Warn([$"the programs of {options.Name} can read all data and keys on every host"]);
        }
        else
        {
            context.Terminal.WriteMessage(options.IsUser
                ? $"{options.Name} can add files on the hosts, and read their own and the world-readable ones."
                : $"{options.Name} can read the log and all data of the swarm.");
        }

        context.Terminal.WriteMessage(
            $"Within {Quantities.Duration(options.Valid)}, run 'swarm join' on "
            + $"{(options.IsUser ? $"the computer of {options.Name}" : "the new host")}, and paste this:");
        context.Output.WriteEvent(
            new Report().Field("invitation", "", text).Field("kind", "", CaOptions.Of(options.Kind))
                .Field("name", "", options.Name).Field("issuer", "", issuer)
                .Field("untilMicros", "", Cell.Of(context.Time.GetUtcNow() + options.Valid)).WithQuiet(text),
            text);
    }

    // Asks the agent in use, then the hosts of the log, then the oldest members.
    private static async Task<(AgentAddress Address, string Name, string Endpoint)> FindIssuerAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<AgentAddress> selected = context.LocateAll();
        using SwarmClient client = SwarmClient.Connect(selected);
        AgentEntry[] members = [.. (await client.AgentsAsync(all: false, cancellationToken)).Agents
            .Where(agent => agent.State is "self" or "member")];
        PoolStatus log = await PoolStatus.ReadAsync(client, cancellationToken);
        string[] hosts = [.. log.Copies.Select(copy => copy.Agent)];
        RequireUnused(options, members, context);
        if (!options.IsUser && hosts.Contains(options.Name))
        {
            RequireRebuild(options, log, (await client.StatusAsync(cancellationToken)).Protocol);
        }

        foreach (AgentAddress address in members.Where(agent => HostPort.Read(agent.Endpoint) is not null)
            .OrderBy(agent => !hosts.Contains(agent.Agent)).ThenBy(agent => agent.Incarnation).Take(MaxAsked)
            .Select(agent => context.Locator.Locate(agent.Endpoint)[0])
            .Prepend(selected[client.Connection.CurrentIndex]))
        {
            try
            {
                using SwarmClient asked = SwarmClient.Connect([address]);
                if (await KeepAsync(asked, new(), cancellationToken) is { Issuer.Length: > 0 } reply)
                {
                    return (address, reply.Issuer, reply.Endpoint);
                }
            }
            catch (SwarmException down) when (down.Code == ErrorCode.PeerUnreachable)
            {
                // Any other issuer will do.
            }
        }

        throw new SwarmException(
            ErrorCode.PeerUnreachable,
            "No trusted host answers. Start one or name it with --agent, or make an agent on the CA's host one with "
            + "'swarm ca delegate NAME'.");
    }

    // A reinstalled host gets a new copy of the log from the other replicas.
    private static void RequireRebuild(Options options, PoolStatus log, int protocol)
    {
        string? problem = log switch
        {
            { IsReplicated: false } or { IsAvailable: false } =>
                "holds the log, which does not answer without it. First do what 'swarm status' says",
            _ when protocol < RebuildProtocol =>
                "holds a replica of the log. Upgrade every agent, or choose another name and run 'swarm pool replace'",
            _ when !options.IsTrusted =>
                $"holds a replica of the log. Add --trusted, or first run 'swarm pool replace {options.Name} NEW'",
            _ => null,
        };
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.BadReference, $"'{options.Name}' {problem}.");
        }
    }

    private static void RequireUnused(Options options, AgentEntry[] members, CommandContext context)
    {
        string name = options.Name;
        string? problem = options.IsUser
            ? HostEnrolment.UserIn(context.Locator.UserFolder) == name ? "is your own user. Choose another name" : null
            : members.Any(agent => agent.Agent == name) ? "is a running member. Choose another name, or stop it first"
            : null;
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.BadReference, $"'{name}' {problem}.");
        }
    }
}
