using System.CommandLine;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Users;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Ca;

/// <summary><c>swarm ca restore</c>: gives this account the saved CA and its owner's rights.</summary>
internal static class RestoreCommand
{
    private const int MaxFileBytes = 4 << 20;

    internal static Command Create(CommandBinder binder)
    {
        Option<FileInfo?> from = new("--from")
        {
            Description = "A file from 'swarm ca save --to', or a member's identity/trust.json",
            HelpName = "FILE",
        };
        Option<string?> folder = CaOptions.Folder();
        return binder.Bind(
            new Command(
                "restore",
                "Restore the CA that 'swarm ca save' left with the members, and make this account its owner. The "
                + "recovery key is read from a prompt or standard input") { from, folder },
            parsed => (From: parsed.GetValue(from), Folder: parsed.GetValue(folder)),
            (options, context, token) => RunAsync(options.From, options.Folder, context, token));
    }

    private static async Task<int> RunAsync(
        FileInfo? from, string? folder, CommandContext context, CancellationToken cancellationToken)
    {
        string[] lists =
        [
            from is null ? "" : await ReadAsync(from, cancellationToken),
            (await TrustListPublisher.TryExchangeAsync("", context, cancellationToken))?.List ?? "",
            .. TrustListPublisher.FindLocal(context),
        ];
        if (!lists.Any(AuthorityRecovery.IsIn))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                "No saved CA was found. Run this under the account of a member's agent, or add --from FILE. If 'swarm "
                + "ca save' was never run, only a backup of the CA's folder restores it.");
        }

        folder = Path.GetFullPath(folder ?? new CaFolders(context).Authority);
        string key = await SecretPrompt.ReadAsync(context.Terminal, "Recovery key:", cancellationToken);
        string owner = AuthorityRecovery.Restore(folder, key, lists, context.Time);
        string user = HostEnrolment.UserIn(context.Locator.UserFolder) ?? owner;
        if (user == owner)
        {
            await UserCommand.MakeAsync(InitCommand.Founder(owner, folder), context, cancellationToken);
        }

        context.Output.Write(new Report()
            .Field("folder", "CA folder", folder)
            .Field("owner", "owner", owner)
            .WithQuiet(folder));
        string agent = context.HasAgent ? context.AgentFlag : " --agent HOST:PORT";
        context.Terminal.WriteMessage(user == owner
            ? $"This account is now the operator '{owner}'. 'swarm status{agent}' names what is left to repair."
            : $"This account stays user '{user}'. To give it the owner's rights: swarm ca user {user} --group "
                + $"{UserGroups.Founders} --operator --folder {ShellWords.Quote(folder)}");
        return ExitCode.Done;
    }

    private static async Task<string> ReadAsync(FileInfo file, CancellationToken cancellationToken) =>
        file is { Exists: true, Length: > 0 and <= MaxFileBytes }
        && await File.ReadAllTextAsync(file.FullName, cancellationToken) is var list && AuthorityRecovery.IsIn(list)
            ? list
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{file.FullName}' holds no saved CA. Name a file that 'swarm ca save --to' wrote.");
}
