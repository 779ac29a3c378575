using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Certificates;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca delegate</c>: lets an agent on this host issue certificates.</summary>
internal static class DelegateCommand
{
    /// <summary>The command's options.</summary>
    /// <param name="Name">The agent.</param>
    /// <param name="Lifetime">How long it may enrol others.</param>
    /// <param name="Folder">The CA folder, or null.</param>
    /// <param name="State">The agent's state folder, or null.</param>
    internal sealed record Options(string Name, TimeSpan Lifetime, string? Folder, string? State);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("AGENT") { Description = "An agent of this host, running or not" };
        Option<TimeSpan> lifetime = CaOptions.Span(
            "--good-for", "Lifetime of the issuer grant, which also caps the certificates it issues",
            EnrolmentAdmin.LongestValidity);
        Option<string?> folder = CaOptions.Folder();
        Option<string?> state = new("--state") { Description = "The agent's state folder", HelpName = "DIR" };
        return binder.Bind(
            new Command(
                "delegate",
                "Let an agent on this host issue certificates, so that the CA folder can be kept offline. "
                + "The agent redeems the tokens that 'swarm ca token' prints on its host. Run this again to renew. For "
                + "an agent on another host, use 'swarm ca token --issuer'. 'swarm ca revoke AGENT' ends the "
                + "issuer grant and invalidates the certificates issued under it")
            {
                name, lifetime, folder, state,
            },
            parsed => new Options(
                parsed.GetRequiredValue(name),
                parsed.GetValue(lifetime),
                parsed.GetValue(folder),
                parsed.GetValue(state)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        CaOptions.RequireNames(options.Name);
        CaFolders folders = new(context);
        string folder = Path.GetFullPath(options.Folder ?? folders.Authority);
        string state = Path.GetFullPath(options.State ?? context.StateOf(options.Name));
        EnrolmentReport done = await folders.EnrolLocallyAsync(
            new TokenRequest(
                PrincipalKind.Issuer, options.Name, CaFolders.LocalTokenLifetime, options.Lifetime, folder),
            state,
            cancellationToken);
        DateTimeOffset until = EnrolmentAdmin.OfAgent(state, context.Time)!.Report.NotAfter;
        context.Output.Write(new Report()
            .Field("name", "issuer", done.Name)
            .Field("title", "swarm", done.Title)
            .Field("notAfterMicros", "valid until", Cell.Of(until))
            .Field("folder", "folder", done.Folder)
            .WithQuiet(done.Name));
        context.Terminal.WriteMessage(
            $"Next: 'swarm ca token --by {done.Name}' prints tokens that this agent redeems, without the CA folder.");
        return ExitCode.Done;
    }
}
