using System.CommandLine;
using Swarm.Agent.Security.Administration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca readmit</c>: lets agents that were off past their expiry renew their certificates.</summary>
internal static class ReadmitCommand
{
    private sealed record Options(string[] Agents, TimeSpan Valid, string? By, string? State, bool Force);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> agents = new("AGENT")
        {
            Description = "Agents whose certificates have expired",
            Arity = ArgumentArity.OneOrMore,
        };
        Option<TimeSpan> valid = CaOptions.Span("--valid", "How long they have to come back", TimeSpan.FromDays(7));
        Option<string?> by = CaOptions.By();
        Option<string?> state = new("--state") { Description = "The issuing agent's state folder", HelpName = "DIR" };
        Option<bool> force = new("--force") { Description = "Accept names that the swarm does not know" };
        return binder.Bind(
            new Command(
                "readmit",
                "Let agents whose certificates have expired renew them, unless they are revoked. Run it on the host "
                + "of an issuer; it needs neither the CA's folder nor a token")
            {
                agents, valid, by, state, force,
            },
            parsed => new Options(
                parsed.GetRequiredValue(agents), parsed.GetValue(valid), parsed.GetValue(by), parsed.GetValue(state),
                parsed.GetValue(force)),
            RunAsync);
    }

    private static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Agents.Append(options.By));
        IReadOnlyList<string> folders = options.State is { } state ? [Path.GetFullPath(state)]
            : options.By is { } name ? [context.StateOf(name)] : new CaFolders(context).Agents;
        EnrolmentAdmin[] issuers =
        [
            .. folders.Select(folder => EnrolmentAdmin.OfIssuer(folder, context.Time)).OfType<EnrolmentAdmin>()
                .Where(issuer => issuer.Report.NotAfter > context.Time.GetUtcNow()),
        ];
        if (issuers.DistinctBy(issuer => issuer.Report.Swarm).Count() != 1)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                issuers.Length > 0 ? "This host has issuers of several swarms. Choose one with --by AGENT."
                    : "No agent here has a valid issuer grant. Run this on the host of the founder or a replica, as "
                        + "that agent's user; or renew its grant with 'swarm ca delegate AGENT'.");
        }

        if (!options.Force)
        {
            await RequireKnownAsync(options, issuers, context, cancellationToken);
        }

        foreach (string agent in options.Agents)
        {
            string?[] revocations = await Task.WhenAll(
                issuers.Select(issuer => issuer.ReadmitAsync(agent, options.Valid, cancellationToken)));
            context.Terminal.Warn(revocations.OfType<string>().Take(1).Select(
                why => $"{agent} was revoked ({why}), and stays so unless it has been enrolled again since"));
        }

        context.Output.Write(new Report()
            .Field("agents", "readmitted", Cell.Of(options.Agents))
            .Field("untilMicros", "until", Cell.Of(context.Time.GetUtcNow() + options.Valid))
            .WithQuiet(options.Agents));
        context.Terminal.WriteMessage("A running agent renews its certificate within a minute, another at its start.");
        return ExitCode.Done;
    }

    // An issuer forgets expired certificates, so only a running agent knows the names.
    private static async Task RequireKnownAsync(
        Options options, EnrolmentAdmin[] issuers, CommandContext context, CancellationToken cancellationToken)
    {
        string failure = "";
        foreach (EnrolmentAdmin issuer in issuers)
        {
            AgentRoster roster;
            try
            {
                using SwarmClient client =
                    context.ConnectTo(options.By ?? Path.GetFileName(Path.GetDirectoryName(issuer.Report.Folder)));
                roster = await client.AgentsAsync(all: true, cancellationToken);
            }
            catch (SwarmException e)
            {
                failure = e.Message;
                continue;
            }

            if (options.Agents.Except(roster.Agents.Select(one => one.Agent)).FirstOrDefault() is { } unknown)
            {
                throw new SwarmException(
                    ErrorCode.BadReference,
                    $"The swarm knows no agent '{unknown}'; 'swarm agent list --all' shows the names. If it never "
                    + "joined, or is no longer listed, repeat with --force.");
            }

            return;
        }

        context.Terminal.Warn([$"the names are not checked, because no issuer here lists the agents: {failure}"]);
    }
}
