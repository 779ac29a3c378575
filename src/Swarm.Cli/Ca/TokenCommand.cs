using System.CommandLine;
using System.CommandLine.Parsing;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca token</c>: issues a short-lived enrolment token for an agent or user.</summary>
internal static class TokenCommand
{
    private static readonly TimeSpan s_tokenLifetime = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_certificateLifetime = TimeSpan.FromDays(30);

    /// <summary>The command's options.</summary>
    /// <param name="Kind">The kind of principal to enrol.</param>
    /// <param name="Name">The principal's name, or null for any.</param>
    /// <param name="Valid">The token's lifetime.</param>
    /// <param name="CertificateLifetime">The certificate's lifetime; null for the default.</param>
    /// <param name="Issuer">The issuer that redeems the token.</param>
    /// <param name="At">The issuing agent's address, or null.</param>
    internal sealed record Options(
        PrincipalKind Kind, string? Name, TimeSpan Valid, TimeSpan? CertificateLifetime, IssuerSelector Issuer,
        string? At)
    {
        /// <summary>The groups of the user.</summary>
        internal IReadOnlyList<string> Groups { get; init; } = [];

        /// <summary>How many enrolments the token allows.</summary>
        internal int Uses { get; init; } = 1;
    }

    internal static Command Create(CommandBinder binder)
    {
        Option<string?> name =
            new("--for") { Description = "Name to enrol (default: any unused name)", HelpName = "NAME" };
        Option<TimeSpan> valid = CaOptions.Span("--valid", "Lifetime of the token", s_tokenLifetime);
        Option<TimeSpan> lifetime = CaOptions.Span(
            "--good-for", "Lifetime of the certificate (default: 30d; the CA's for an issuer grant)", TimeSpan.Zero);
        Option<bool> issuer = new("--issuer")
        {
            Description = "Enrol an agent that may also enrol and renew others (an issuer grant)",
        };
        Option<int> uses = Uses();
        Option<bool> user = new("--user") { Description = "Enrol a user, for remote access to the swarm" };
        Option<string[]> group = CaOptions.Group();
        Option<string?> folder = CaOptions.Folder();
        Option<string?> by = CaOptions.By();
        Option<string?> at = new("--at")
        {
            Description = "Address of the issuing agent, if not the one it advertises",
            HelpName = "HOST:PORT",
        };
        Command command = new(
            "token",
            "Print an enrolment token for 'swarm ca join'. By default it is valid once, for a few minutes. It is not "
            + "stored, so send it to its recipient over a secure channel")
        {
            name, valid, uses, lifetime, issuer, user, group, folder, by, at,
        };
        command.Validators.Add(result => Check(
            result, result.GetValue(issuer), result.GetValue(user), result.GetValue(group) is { Length: > 0 }));
        command.Validators.Add(result =>
        {
            if (result.GetValue(uses) > 1 && (result.GetValue(name) is not null || result.GetValue(issuer)))
            {
                result.AddError("'--uses' is for agents that choose their names: omit '--for' and '--issuer'.");
            }
        });
        return binder.Bind(
            command,
            parsed => new Options(
                parsed.GetValue(issuer) ? PrincipalKind.Issuer
                    : parsed.GetValue(user) ? PrincipalKind.User : PrincipalKind.Agent,
                parsed.GetValue(name),
                parsed.GetValue(valid),
                parsed.GetValue(lifetime) is { Ticks: > 0 } span ? span : null,
                new IssuerSelector(
                    parsed.GetValue(folder),
                    parsed.GetValue(by),
                    parsed.GetValue(issuer) || parsed.GetValue(group) is { Length: > 0 }),
                parsed.GetValue(at))
            {
                Groups = parsed.GetValue(group) ?? [],
                Uses = parsed.GetValue(uses),
            },
            RunAsync);
    }

    private static void Check(CommandResult result, bool isIssuer, bool isUser, bool hasGroups)
    {
        if (isIssuer && isUser)
        {
            result.AddError("'--issuer' is for agents and '--user' for people: choose one.");
        }

        if (hasGroups && !isUser)
        {
            result.AddError("'--group' is for users: add --user.");
        }
    }

    private static Option<int> Uses()
    {
        Option<int> uses = new("--uses")
        {
            Description = "Number of enrolments allowed, each with an unused name and its own key; for agents "
                + "that are started automatically",
            HelpName = "N",
            DefaultValueFactory = _ => 1,
        };
        uses.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > TokenRequest.MaxUses)
            {
                result.AddError($"'--uses' must be 1 to {TokenRequest.MaxUses}.");
            }
        });
        return uses;
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Groups.Append(options.Name));
        (EnrolmentAdmin admin, string? agent) = new CaFolders(context).Find(options.Issuer);
        string place = agent is null
            ? admin.Report.Folder : await AddressOfAsync(agent, options, context, cancellationToken);
        TimeSpan lifetime = options.CertificateLifetime
            ?? (options.Kind == PrincipalKind.Issuer ? EnrolmentAdmin.LongestValidity : s_certificateLifetime);
        string token = await admin.NewTokenAsync(
            new TokenRequest(options.Kind, options.Name, options.Valid, lifetime, place)
            {
                Groups = options.Groups,
                Uses = options.Uses,
            },
            cancellationToken);
        context.Output.Write(new Report()
            .Field("token", "token", Cell.Of(token))
            .Field("kind", "kind", CaOptions.Of(options.Kind))
            .Field("name", "name", options.Name ?? "(any unused name)")
            .Field("untilMicros", "valid until", Cell.Of(context.Time.GetUtcNow() + options.Valid))
            .Field("answeredAt", "issuer", place)
            .WithQuiet(token));
        context.Terminal.WriteMessage(
            agent is null
                ? "Redeem it on this host, as a user who can read that folder: swarm ca join TOKEN."
                : "On the other host: swarm ca join - (reads the token from standard input, hidden from 'ps').");
        return ExitCode.Done;
    }

    private static async Task<string> AddressOfAsync(
        string agent, Options options, CommandContext context, CancellationToken cancellationToken)
    {
        if (options.At is { } at)
        {
            return HostPort.Parse(at, "--at").ToString();
        }

        string socket = context.Locator.Locate(agent)[0].Socket!;
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(agent, socket)]);
        try
        {
            return (await client.StatusAsync(cancellationToken)).Endpoint;
        }
        catch (SwarmException unreachable) when (unreachable.Code == ErrorCode.PeerUnreachable)
        {
            throw new SwarmException(
                unreachable.Code,
                $"The issuing agent '{agent}' is not running. Start it, or give its future address with --at "
                + "HOST:PORT.",
                unreachable);
        }
    }
}
