using System.CommandLine;
using System.Text;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca save</c>: leaves the encrypted CA with every member, and prints its recovery key.</summary>
internal static class SaveCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Option<FileInfo?> to = new("--to")
        {
            Description = "Also write it to a file, for the case that every member is lost",
            HelpName = "FILE",
        };
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command(
                "save",
                "Leave an encrypted copy of the CA with every member, and print the recovery key that 'swarm ca "
                + "restore' asks for. That key gives full control of the swarm") { to, folder },
            parsed => (To: parsed.GetValue(to), Folder: parsed.GetValue(folder)),
            (options, context, token) => RunAsync(options.To, options.Folder, context, token));
    }

    private static async Task<int> RunAsync(
        FileInfo? to, string? folder, CommandContext context, CancellationToken cancellationToken)
    {
        if (to is not null && (Directory.Exists(to.FullName) || to.Directory is not { Exists: true }))
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{to.FullName}' cannot be written. Name a file in a folder that exists.");
        }

        folder = Path.GetFullPath(folder ?? new CaFolders(context).Authority);
        bool isReachable = await TrustListPublisher.CatchUpAsync(folder, context, cancellationToken) is not null;
        if (!isReachable && to is null)
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                "No agent of the CA's swarm can take the copy. Start or upgrade one, name one with --agent, or add "
                + "--to FILE.");
        }

        // The key is printed before anything else can fail, because the copy replaces the previous one.
        string owner = HostEnrolment.UserIn(context.Locator.UserFolder) ?? UserCommand.NameOfAccount();
        string key = AuthorityRecovery.Save(folder, owner, context.Time);
        context.Output.Write(new Report().Field("recoveryKey", "recovery key", key).WithQuiet(key));
        context.Terminal.WriteMessage(
            "Keep this key off the swarm's hosts; it is not shown again. It and earlier keys give full control of "
            + "the swarm until the CA is rotated. If this host is lost, run 'swarm ca restore' on a member.");
        string[] holders = await TrustListPublisher.PublishAsync(folder, isReachable, context, cancellationToken);
        if (to is not null)
        {
            byte[] list = Encoding.UTF8.GetBytes(Authority.ReadTrustList(folder, context.Time));
            await DurableFile.ReplaceAsync(to.FullName, file => file.WriteAsync(list, cancellationToken).AsTask());
            context.Terminal.WriteMessage($"The encrypted CA is in '{to.FullName}'.");
        }

        string[] elsewhere = [.. holders.Where(name => !Directory.Exists(context.Locator.StateFolderOf(name)))];
        context.Terminal.WriteMessage(elsewhere.Length > 0
            ? $"The encrypted CA is on {string.Join(", ", elsewhere)}; other members get it when they connect."
            : "Warning: no other host has the encrypted CA yet; members get it when they connect.");
        return ExitCode.Done;
    }
}
