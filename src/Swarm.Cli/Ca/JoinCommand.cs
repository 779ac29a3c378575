using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Agent;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca join</c>: generates a key and obtains a certificate for it.</summary>
internal static class JoinCommand
{
    private const string FromInput = "-";

    /// <summary>The command's options.</summary>
    /// <param name="Token">The token, or '-' for standard input.</param>
    /// <param name="Name">The name, if the token does not fix one.</param>
    /// <param name="State">The agent's state folder, or null.</param>
    /// <param name="Address">A member to use instead of the token's address, or null.</param>
    internal sealed record Options(string Token, string? Name, string? State, string? Address = null);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> token = new("TOKEN")
        {
            Description = "Token from 'swarm ca token'; '-' reads it from standard input, which hides it from 'ps'",
        };
        Option<string?> name = new("--name")
        {
            Description = "The agent's name, if the token does not fix one (default: the host name)",
            HelpName = "NAME",
        };
        Option<string?> state = new("--state") { Description = "The agent's state folder", HelpName = "DIR" };
        Option<string?> address = new("--address")
        {
            Description = "Where this host reaches any member (default: the issuer's address in the token)",
            HelpName = "HOST:PORT",
        };
        return binder.Bind(
            new Command(
                "join",
                "Enrol an agent or user on this host with a token. The private key is generated here and never sent")
            {
                token,
                name,
                state,
                address,
            },
            parsed => new Options(
                parsed.GetRequiredValue(token), parsed.GetValue(name), parsed.GetValue(state),
                parsed.GetValue(address)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string token = options.Token == FromInput
            ? (await context.Terminal.Input.ReadToEndAsync(cancellationToken)).Trim() : options.Token;
        CommandLineRedactor.Erase(token);
        TokenInfo read = HostEnrolment.Read(token);
        if (read.Name is { } meant && options.Name is { } given && meant != given)
        {
            throw new FormatException($"The token is for '{meant}', not for '{given}': omit --name.");
        }

        bool isUser = read.Kind == PrincipalKind.User;
        string name = read.Name ?? options.Name ?? (isUser ? Environment.UserName : ResolvedAgentConfig.NameOfHost());
        string folder = options.State
            ?? (isUser ? context.Locator.UserFolder : context.StateOf(name));
        EnrolmentReport done = await HostEnrolment.JoinAsync(
            new HostEnrolmentRequest(token, name, Path.GetFullPath(folder)) { Address = options.Address },
            context.Time,
            cancellationToken);
        context.Output.Write(new Report()
            .Field("name", "enrolled", done.Name)
            .Field("kind", "kind", CaOptions.Of(done.Kind))
            .Field("title", "swarm", done.Title)
            .Field("notAfterMicros", "valid until", Cell.Of(done.NotAfter))
            .Field("folder", "folder", done.Folder)
            .WithQuiet(done.Name));
        context.Terminal.WriteMessage(isUser
            ? "Agents now accept your commands: select one with --agent HOST:PORT."
            : $"Next: swarm agent start --name {done.Name}"
                + (options.State is null ? "." : $" --state {ShellWords.Quote(options.State)}."));
        return ExitCode.Done;
    }
}
