using System.CommandLine;
using Grpc.Core;
using Swarm.Agent.Platform;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool backup</c> and <c>restore</c>.</summary>
internal static class BackupCommand
{
    internal static Command CreateBackup(CommandBinder binder)
    {
        Argument<FileInfo> file =
            new("FILE") { Description = "The backup to write; it contains every user's campaigns" };
        return binder.Bind(
            new Command("backup", "Save the log of a running swarm. The agent must have a copy of the log") { file },
            parsed => parsed.GetRequiredValue(file),
            BackupAsync);
    }

    internal static Command CreateRestore(CommandBinder binder)
    {
        Argument<FileInfo> file = new("FILE") { Description = "A file from 'swarm pool backup'" };
        Option<bool> force = new("--force")
        {
            Description = "Discard all that has happened since the backup; without it only its checksums are compared",
        };
        return binder.Bind(
            new Command(
                "restore",
                "Replace the log with a backup. Every agent then exits, and must be started again. On a new host, "
                + "first run 'swarm ca restore --from FILE', and 'swarm init --name NAME' with the lost host's name")
            {
                file, force,
            },
            parsed => (File: parsed.GetRequiredValue(file), Force: parsed.GetValue(force)),
            (options, context, cancellationToken) =>
                RestoreAsync(options.File, options.Force, context, cancellationToken));
    }

    private static async Task<int> BackupAsync(
        FileInfo file, CommandContext context, CancellationToken cancellationToken)
    {
        if (Directory.Exists(file.FullName) || file.Directory is not { Exists: true })
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{file.FullName}' cannot be written. Name a file in a folder that exists.");
        }

        using SwarmClient client = context.Connect();

        // An earlier backup of the same name is replaced only by a complete one.
        bool isReplaced = file.Exists;
        await DurableFile.ReplaceAsync(file.FullName, async draft =>
        {
            await foreach (V1.BackupChunk chunk in
                client.StreamAsync((c, r, o) => c.Backup(r, o), new V1.BackupRequest(), cancellationToken))
            {
                await draft.WriteAsync(chunk.Content.Memory, cancellationToken);
            }
        });
        if (await PoolStatus.ReadAsync(client, cancellationToken) is { IsReplicated: true, IsAvailable: false })
        {
            context.Terminal.WriteMessage(
                "Warning: the log has no leader, so this is one replica's copy, which may lack the newest entries. If "
                + "the other replicas are gone for good, see 'swarm pool recover --help'.");
        }

        if (isReplaced)
        {
            context.Terminal.WriteMessage($"Replaced the earlier '{file.FullName}'.");
        }

        context.Output.Write(new Report()
            .Field("file", "backup", file.FullName)
            .Field("sizeBytes", "size", Cell.Bytes(new FileInfo(file.FullName).Length))
            .WithQuiet(file.FullName));
        return ExitCode.Done;
    }

    private static async Task<int> RestoreAsync(
        FileInfo file, bool force, CommandContext context, CancellationToken cancellationToken)
    {
        if (!file.Exists)
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{file.FullName}' is not a file. Name one that 'swarm pool backup' wrote.");
        }

        using SwarmClient client = context.Connect();
        await using FileStream backup = file.OpenRead();
        V1.RestoreReply restored = await UploadAsync(client, backup, force, cancellationToken);
        context.Output.Write(new Report()
            .Field("lastSequence", "entries", Cell.Of(restored.LastSequence))
            .Field("previousLog", "previous log saved as", restored.PreviousLog)
            .WithQuiet($"{restored.LastSequence}"));
        context.Terminal.WriteMessage(
            "The agents exit because their log has changed. Start them again, unless systemd does. Then 'swarm pool "
            + "lost' lists what was submitted after the backup.");
        return ExitCode.Done;
    }

    private static async Task<V1.RestoreReply> UploadAsync(
        SwarmClient client, Stream backup, bool force, CancellationToken cancellationToken)
    {
        // An upload does not fail over, so this call selects an agent that answers.
        await PoolStatus.ReadAsync(client, cancellationToken);
        using AsyncClientStreamingCall<V1.BackupChunk, V1.RestoreReply> call =
            client.Connection.ForUploads(client.Connection.CurrentIndex).Restore(cancellationToken: cancellationToken);
        try
        {
            return await Upload.RunAsync(
                call, backup, bytes => new V1.BackupChunk { Content = bytes, Force = force }, cancellationToken);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, client.Agent);
        }
    }
}
