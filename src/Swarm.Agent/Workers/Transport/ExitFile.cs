using Google.Protobuf;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins.Batch;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Transport;

/// <summary>The file in a shared workspace that tells an agent how the programs of a departed worker ended.</summary>
/// <param name="run">The id of the run, which its programs do not know.</param>
internal sealed class ExitFile(Workspace workspace, string run)
{
    private const int MaxBytes = 64 << 20;
    private const ushort OwnerOnly = 0x180;

    private readonly string _path = Path.Combine(workspace.Root, $"exits-{run}");

    internal bool Exists => SharedFiles.Revalidate(_path);

    internal void Write(Exits exits)
    {
        try
        {
            // The node may be switched off next, and the file must not outlive the outputs that it vouches for.
            foreach ((string path, _) in workspace.WorkFolders.SelectMany(TreeSender.Walk)
                .Where(one => one.Facts.IsFile && FileCalls.MayRead(one.Path)))
            {
                using OpenInode file = new(path);
                file.Sync();
            }

            SmallFile.Create($"{_path}.draft", exits.ToByteArray(), OwnerOnly);
            DurableFile.Rename($"{_path}.draft", _path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The agent has removed the workspace, or will run the activity again.
        }
    }

    /// <returns>Null if it is absent or damaged.</returns>
    internal Exits? Read()
    {
        try
        {
            if (!Exists || FileCalls.Stat(_path, follow: false) is not { IsFile: true, SizeBytes: <= MaxBytes })
            {
                return null;
            }

            Exits exits = Exits.Parser.ParseFrom(File.ReadAllBytes(_path));
            long age = (long)SharedFiles.AgeOf(File.GetLastWriteTimeUtc(_path), workspace.Root).TotalMicroseconds;
            Array.ForEach([.. exits.Programs.Values], exit => exit.AgeMicros += age);
            return exits.End is null ? null : exits;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
