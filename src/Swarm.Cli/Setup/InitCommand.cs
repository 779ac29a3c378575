using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Agent;
using Swarm.Cli.Ca;
using Swarm.Cli.Data;
using Swarm.Cli.Pool;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Setup;

/// <summary><c>swarm init</c>: founds a swarm with its CA and its owner. It can be repeated after a failure.</summary>
internal static class InitCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(AgentCommandLine CommandLine, bool AsService);

    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<bool> service = AgentService.CreateOption();
        Command command = new("init", "Found a swarm that other hosts can join, and start its first agent") { service };
        flags.AddLastingTo(command);
        return binder.Bind(command, parsed => new Options(flags.Read(parsed), parsed.GetValue(service)), RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        HostSetup setup = new(options.CommandLine, options.AsService, context);
        if (GetRefusal(setup, options.CommandLine.Flags.Any(flag => flag.Key == "Name"), context) is { } refusal)
        {
            throw new HostConfigurationException(refusal);
        }

        // An interrupted command may have started the agent, and not given its order.
        string name = setup.Config.Name;
        bool isStarted = setup.Config.IsRemembered && AgentLocator.IsListening(setup.Config.Socket)
            && options is { AsService: false, CommandLine.IsOnlyName: true };
        if (!isStarted)
        {
            await setup.PrepareAsync(member: null, isTrusted: true, cancellationToken);
            await EnrolAsync(setup.Config, context, cancellationToken);
        }

        if (!isStarted && await setup.StartAsync(cancellationToken) is not ExitCode.Done and int code)
        {
            context.Terminal.WriteMessage($"Correct that, and run 'swarm init --name {name}' again.");
            return code;
        }

        using SwarmClient client = context.ConnectTo(setup.Config.Socket);
        await KeepCopiesAsync(client, context, cancellationToken);
        if (setup.Options.Pool.Url is null)
        {
            await ReplicateCommand.AutomateAsync(client, name, cancellationToken);
        }

        context.Output.Write(
            setup.Describe(isTrusted: true).Field("owner", "owner", HostEnrolment.UserIn(context.Locator.UserFolder)!));
        context.Terminal.WriteMessage(
        [
            "Add a host that may hold the log:  swarm invite NAME --trusted",
            "Add any other host:                swarm invite NAME",
            "Add a colleague:                   swarm invite NAME --user",
        ]);
        await SafetyNotices.WriteAsync(client, name, isTrusted: true, context, cancellationToken);
        return ExitCode.Done;
    }

    // The standing order comes last, so a swarm that has it is complete, and its count is the operator's choice.
    private static async Task KeepCopiesAsync(
        SwarmClient client, CommandContext context, CancellationToken cancellationToken)
    {
        if (!(await PoolStatus.ReadAsync(client, cancellationToken)).IsAutomatic
            && await CopiesCommand.CountAsync(client, null, cancellationToken) == 1)
        {
            await CopiesCommand.CountAsync(client, ActivitySpec.UsualCopies, cancellationToken);
            context.Terminal.WriteMessage(
                "Results will be kept on two hosts once a second one has room. 'swarm data copies 1' turns that off.");
        }
    }

    private static string? GetRefusal(HostSetup setup, bool isNamed, CommandContext context)
    {
        ResolvedAgentConfig config = setup.Config;
        string authority = new CaFolders(context).Authority;
        bool hasAuthority = Directory.Exists(authority);
        bool isRepeated = hasAuthority && config.IsRemembered && !HostEnrolment.HasSeeds(config.StateFolder);
        return setup.Options.Join.Count > 0 ? "A founder joins nobody. Remove the setting 'join', or use 'swarm join'."
            : setup.Options is { Pool.Url: null } own && own.Broker.FindExecutables() is []
                ? "The first host needs nats-server. Install it, or name it with --set broker.executable=PATH."
            : isRepeated ? null
            : HostEnrolment.IsEnrolled(config.StateFolder)
                ? $"Agent '{config.Name}' belongs to a swarm already. Start it with 'swarm agent start --detach'. To "
                    + $"begin anew, stop it and move '{config.StateFolder}' and '{context.Locator.DataRoot}' away."
            : hasAuthority && !isNamed
                ? $"There is a CA in '{authority}' already. If its swarm still runs, add this host with 'swarm invite' "
                    + "and 'swarm join'. To found a swarm with that CA, add --name NAME."
            : !hasAuthority && HostEnrolment.UserIn(context.Locator.UserFolder) is { } user
                ? $"This account is user '{user}' of another swarm. Use another account, or move "
                    + $"'{context.Locator.UserFolder}' away."
            : null;
    }

    private static async Task EnrolAsync(
        ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        CaFolders folders = new(context);
        string authority = Path.GetFullPath(folders.Authority);
        TimeSpan valid = EnrolmentAdmin.LongestValidity;
        if (Directory.Exists(authority))
        {
            context.Terminal.WriteMessage($"Using the CA in '{authority}'.");
        }
        else
        {
            Authority.Create(authority, config.Name, context.Time);
        }

        if (HostEnrolment.UserIn(context.Locator.UserFolder) is null)
        {
            await UserCommand.MakeAsync(
                Ca.InitCommand.Founder(UserCommand.NameOfAccount(), authority), context, cancellationToken);
        }

        if (!HostEnrolment.IsEnrolled(config.StateFolder))
        {
            await folders.EnrolLocallyAsync(
                new TokenRequest(PrincipalKind.Issuer, config.Name, CaFolders.LocalTokenLifetime, valid, authority),
                config.StateFolder,
                cancellationToken);
        }
    }
}
