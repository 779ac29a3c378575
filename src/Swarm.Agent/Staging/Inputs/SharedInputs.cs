using System.Globalization;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>Begins and ends the watch over an attempt's inputs that are hard links to stored content.</summary>
internal sealed class SharedInputs(DiskContentStore store, CopyOnWrite guard, TimeProvider time)
{
    private const string ListFile = "shared-inputs";

    private readonly SharedModes _modes = new();

    /// <summary>Lists them for a later attempt that reattaches to this one's job.</summary>
    internal static void Save(Workspace workspace)
    {
        if (workspace.SharedInputs.Count > 0)
        {
            File.WriteAllLines(
                Path.Combine(workspace.Root, ListFile),
                workspace.SharedInputs.Select(
                    input => $"{Uri.EscapeDataString(input.Name)} {input.Inode} {input.Mode} {input.Digest}"));
        }
    }

    /// <summary>Begins with inputs that have been placed. <see cref="EndAsync"/> has to follow.</summary>
    internal void Begin(Workspace workspace, IEnumerable<PlannedFile> files)
    {
        foreach (PlannedFile file in files)
        {
            if (FileCalls.Stat(workspace.PathOf(file.Target), follow: false) is { Links: > 1 } facts)
            {
                Add(workspace, file.Target, file.Digest!.Value, facts);
            }
        }

        if (workspace.SharedInputs.Count > 0 && FileCalls.TrySetWriteTime(workspace.Root, WriteWindow.Now(time)))
        {
            workspace.SharedNanos = FileCalls.Stat(workspace.Root, follow: false)?.ChangedNanos ?? 0;
        }
    }

    /// <summary>Begins with the inputs that were saved. <see cref="EndAsync"/> has to follow.</summary>
    internal void Resume(Workspace workspace)
    {
        string list = Path.Combine(workspace.Root, ListFile);
        foreach (string line in File.Exists(list) ? File.ReadAllLines(list) : [])
        {
            if (line.Split(' ') is [var escaped, var inode, var permissions, var content]
                && Uri.UnescapeDataString(escaped) is var name && Digest.TryParse(content, out Digest digest)
                && ushort.TryParse(permissions, CultureInfo.InvariantCulture, out ushort mode)
                && FileCalls.Stat(workspace.PathOf(name), follow: false) is { IsFile: true } facts
                && inode == $"{facts.Inode}")
            {
                Add(workspace, name, digest, facts with { Mode = mode });
            }
        }
    }

    /// <summary>Restores their modes, so it follows the collection of outputs, which may be renamed inputs.</summary>
    /// <param name="isJobRunning">Whether its job goes on, and may rely on the modes that it has set.</param>
    internal async ValueTask EndAsync(Workspace workspace, bool isJobRunning)
    {
        try
        {
            await SharedInputCheck.FinishAsync(workspace, store);
        }
        finally
        {
            foreach (SharedInput input in workspace.SharedInputs)
            {
                string? path = isJobRunning ? null : SharedInputCheck.PathOf(input, workspace, store);
                _modes.RemoveReader(input.Inode, path);
                input.Lease?.Dispose();
                input.Watch?.Dispose();
            }

            workspace.SharedInputs.Clear();
        }
    }

    private void Add(Workspace workspace, string name, Digest digest, FileStat facts)
    {
        string path = workspace.PathOf(name);
        SharedInput input = new(name, digest, facts.Inode, _modes.AddReader(facts.Inode, facts.Permissions))
        {
            Lease = FileLease.TryTake(path),
        };
        workspace.SharedInputs.Add(input);
        if (input.Lease is { } lease)
        {
            input.Guard = guard.GuardAsync(lease, facts with { Mode = input.Mode }, digest, beforeRelease: () =>
            {
                input.BeginWatch(lease.Path);
                input.WasOpened = true;

                // The agent may be killed before it checks the input.
                workspace.DiscardElements();
            });
        }
        else if (facts.SizeBytes > SmallFile.MaxBytes)
        {
            input.BeginWatch(path);
        }
    }
}
