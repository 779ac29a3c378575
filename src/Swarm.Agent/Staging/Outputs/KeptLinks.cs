using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Finds an output that is a link to an input which is kept at this site. Only its producer can see that: in the
/// manifest it is like any file that the program computed.
/// </summary>
internal static class KeptLinks
{
    // A file, because a restarted agent collects the outputs of a batch job without staging its inputs.
    private const string FileName = "kept-inputs";

    /// <summary>Records an attempt's kept input files, by their paths from the working directory.</summary>
    internal static void Note(Workspace workspace, IEnumerable<string> inputs) =>
        File.WriteAllLines(Path.Combine(workspace.Root, FileName), inputs);

    /// <summary>Refuses an output that would take a recorded file to another site.</summary>
    /// <exception cref="SwarmException">There is one.</exception>
    internal static void RequireNone(InputLayout layout, IEnumerable<(FoundFile File, string Path)> outputs)
    {
        RunOrder order = layout.Workspace.Order;
        string note = Path.Combine(layout.Workspace.Root, FileName);
        if (order.Graph.Settings.KeptAtSite.Count == 0 || !File.Exists(note))
        {
            return;
        }

        ILookup<(ulong?, long?), string> inputs =
            File.ReadLines(note).ToLookup(name => IdentityOf(FileCalls.Stat(layout.SourceOf(name), follow: true)));
        (FoundFile file, string path) = outputs.FirstOrDefault(one => inputs.Contains(IdentityOf(one.File.Stat)));
        if (path is not null && KeptData.MayLeave(order.Graph, order.Spec))
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"its output '{Printable.Of(path, 100)}' is a link to the input "
                + $"'{Printable.Of(inputs[IdentityOf(file.Stat)].First(), 100)}', which is kept at this site, and a "
                + "reader could take it to another; write a copy instead, or call StayAtSite() on its readers");
        }
    }

    private static (ulong? Inode, long? SizeBytes) IdentityOf(FileStat? file) => (file?.Inode, file?.SizeBytes);
}
