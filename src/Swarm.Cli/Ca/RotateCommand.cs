using System.CommandLine;
using Swarm.Agent.Security.Administration;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca rotate</c>: replaces the CA's key without downtime.</summary>
internal static class RotateCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(bool Finish, string? Folder);

    internal static Command Create(CommandBinder binder)
    {
        Option<bool> finish = new("--finish")
        {
            Description = "Retire the old key: certificates that it signed become invalid, and agents that were "
                + "offline for the whole rotation must enrol again",
        };
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command(
                "rotate",
                "Rotate the CA's key in two steps. First both keys are trusted and the new one signs: give "
                + "every issuing agent a new issuer grant and every user a new certificate ('swarm ca "
                + "user'), and wait until all have renewed. Then retire the old key with --finish")
            {
                finish,
                folder,
            },
            parsed => new Options(parsed.GetValue(finish), parsed.GetValue(folder)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        string folder = Path.GetFullPath(options.Folder ?? new CaFolders(context).Authority);
        bool isReachable = await TrustListPublisher.CatchUpAsync(folder, context, cancellationToken) is not null;
        Authority.Rotate(folder, options.Finish, context.Time);
        AuthorityReport report = EnrolmentAdmin.OfAuthority(folder, context.Time).Report;
        string[] told = await TrustListPublisher.PublishAsync(folder, isReachable, context, cancellationToken);
        context.Output.Write(new Report()
            .Field("fingerprint", "fingerprint", report.Fingerprint)
            .Field("rotating", "rotating key", Cell.Of(report.IsRotating))
            .Field("told", "notified", Cell.Of(told))
            .WithQuiet(report.Fingerprint));
        if (!options.Finish)
        {
            context.Terminal.WriteMessage("The new key has one copy, on this host: run 'swarm ca save'.");
        }

        return ExitCode.Done;
    }
}
