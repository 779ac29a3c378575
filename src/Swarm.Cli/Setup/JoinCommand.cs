using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Setup;

/// <summary><c>swarm join</c>: redeems an invitation for a host or a user.</summary>
internal static class JoinCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(AgentCommandLine CommandLine, bool AsService, string? Address);

    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<bool> service = AgentService.CreateOption();
        Option<string?> address = new("--address")
        {
            Description = "Where this host reaches any member (default: the address in the invitation)",
            HelpName = "HOST:PORT",
        };
        Argument<string?> misplaced = new("INVITATION") { Hidden = true, Arity = ArgumentArity.ZeroOrOne };
        Command command = new(
            "join", "Join a swarm as a host or a user. It asks for the invitation, or reads it from standard input")
        {
            misplaced, service, address,
        };
        flags.AddLastingTo(command);
        return binder.Bind(
            command,
            parsed => parsed.GetValue(misplaced) is null or "-"
                ? new Options(flags.Read(parsed), parsed.GetValue(service), parsed.GetValue(address))
                : throw new FormatException(
                    "'swarm join' takes only the options in its --help. Other users can read a command line, so paste "
                    + "the invitation when it asks."),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string text = await ReadInvitationAsync(context.Terminal, cancellationToken);
        if (!HostEnrolment.IsInvitation(text) || HostEnrolment.Read(text) is not { Name: { } name } invitation)
        {
            throw new FormatException(
                "That is no invitation. Paste the line that 'swarm invite' printed; a token is for 'swarm ca join'.");
        }

        HostPort member = HostPort.Parse(options.Address ?? invitation.Place, "--address");
        HostEnrolmentRequest request =
            new(text, name, Path.GetFullPath(context.Locator.UserFolder)) { Address = options.Address };
        if (invitation.Kind == PrincipalKind.User)
        {
            return options is { AsService: false, CommandLine: { ConfigFile: null, Flags: [] } }
                ? await JoinUserAsync(request, member, context, cancellationToken)
                : throw new FormatException("The invitation is for a user, who has no agent. Omit the agent's flags.");
        }

        if (options.CommandLine.Flags.Any(flag => flag.Key == "Name" && flag.Value != name))
        {
            throw new FormatException($"The invitation is for '{name}'. Omit --name.");
        }

        bool isTrusted = invitation.Kind == PrincipalKind.Issuer;
        HostSetup setup = new(options.CommandLine.With("Name", name), options.AsService, context);
        await setup.PrepareAsync(member, isTrusted, cancellationToken);
        request = request with { Folder = setup.Config.StateFolder, Peers = setup.Options.Peers };
        EnrolmentReport enrolled = await HostEnrolment.JoinAsync(request, context.Time, cancellationToken);
        if (await setup.StartAsync(cancellationToken) is not ExitCode.Done and int code)
        {
            context.Terminal.WriteMessage(
                $"This host is enrolled. Correct that, and run 'swarm agent start --name {name} --detach'.");
            return code;
        }

        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(name, setup.Config.Socket)]);
        await Pool.SafetyNotices.WriteAsync(client, name, isTrusted, context, cancellationToken);
        bool? hasPassed = null;
        string? untested = setup.Options.Workers.Only ? "This host runs programs only on workers"
            : !JoinCheck.RunsOn(name, (await client.AgentsAsync(all: false, cancellationToken)).Agents)
                ? "This host runs no programs itself"
            : enrolled.Check.IsEmpty ? "The host that invited this one runs no programs itself"
            : null;
        if (untested is not null)
        {
            context.Terminal.WriteMessage($"{untested}, so there is no test campaign.");
        }
        else
        {
            hasPassed = await JoinCheck.RunAsync(client, enrolled.Check, context, cancellationToken);
        }

        context.Output.Write(setup.Describe(isTrusted).Field("checked", "checked", Cell.Of(hasPassed == true)));
        return hasPassed == false ? ExitCode.Failed : ExitCode.Done;
    }

    internal static async Task<string> ReadInvitationAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        const int MaxLength = 1024;
        string text = await SecretPrompt.ReadAsync(terminal, "Invitation:", cancellationToken);
        while (text.Length < MaxLength && HostEnrolment.IsPartialInvitation(text)
            && await SecretPrompt.ReadAsync(terminal, "Its next line:", cancellationToken) is { Length: > 0 } next)
        {
            text += next;
        }

        return text;
    }

    private static async Task<int> JoinUserAsync(
        HostEnrolmentRequest request, HostPort member, CommandContext context, CancellationToken cancellationToken)
    {
        EnrolmentReport enrolled = await HostEnrolment.JoinAsync(request, context.Time, cancellationToken);
        await MemberMemory.SaveAsync([member.ToString()], context.Locator);
        using SwarmClient client = SwarmClient.Connect(context.Locator.Members());
        await MemberMemory.RefreshAsync(client, context, cancellationToken);
        context.Output.Write(new Report()
            .Field("user", "user", enrolled.Name)
            .Field("notAfterMicros", "valid until", Cell.Of(enrolled.NotAfter))
            .Field("members", "members", Cell.Of([.. context.Locator.Members().Select(one => one.Text)]))
            .WithQuiet(enrolled.Name));
        context.Terminal.WriteMessage(
            "Next: 'swarm campaign new first', 'swarm campaign run first/campaign.cs' and 'swarm dashboard'.");
        return ExitCode.Done;
    }
}
