using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Passes a workspace that a call has left as it was to the next call with the same bundled files, such as the code.
/// Renaming it costs far less than making and removing another.
/// </summary>
internal sealed class SpareWorkspaces(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan s_idleLimit = TimeSpan.FromSeconds(1);
    private static readonly int s_maxIdle = Math.Max(8, Environment.ProcessorCount);
    private static readonly EnumerationOptions s_all = new() { AttributesToSkip = 0 };

    private readonly List<(Workspace Place, Content Content, long Since)> _idle = [];
    private ITimer? _expiry;

    /// <summary>Describes a new workspace; null unless its inputs are private copies of bundled files.</summary>
    internal static Content? Describe(StagedInputs inputs) =>
        inputs.AreAnyShared || inputs.Layout.Workspace.Order.Spec.Inputs.Any(input => input.Ref is not DataRef.Relative)
            ? null : new(inputs, [.. EntriesOf(inputs.Layout.Workspace, inputs.Layout.Workspace.Root)]);

    /// <summary>Gives an attempt a spare workspace that has its inputs.</summary>
    /// <returns>What is in it; null if there is none.</returns>
    internal Content? Take(Workspace workspace, InputWatch watch)
    {
        (Workspace Place, Content Content, long) spare;
        lock (_idle)
        {
            int at = _idle.FindLastIndex(one => HasInputsOf(one.Place, workspace));
            if (at < 0)
            {
                return null;
            }

            spare = _idle[at];
            _idle.RemoveAt(at);
        }

        if (!workspace.TryTakeSpare(spare.Place))
        {
            FolderRemoval.Remove(spare.Place.Root);
            return null;
        }

        StagedInputs before = spare.Content.Inputs;
        IReadOnlyList<ActivityInput> inputs = workspace.Order.Spec.Inputs;
        IEnumerable<string> paths = before.Plans.SelectMany(files => files).Select(file => file.Target);
        return spare.Content with
        {
            Inputs = before with
            {
                Layout = InputLayout.Of(workspace, [], paths),
                Watch = watch,
                Locations =
                [
                    .. before.Locations.Select((one, i) =>
                        one with { Paths = InputPlacer.TopsOf(workspace, inputs[i], before.Plans[i]) }),
                ],
            },
        };
    }

    /// <summary>Takes a workspace away from its attempt if nothing in it has changed.</summary>
    internal void Offer(Workspace workspace, Content content)
    {
        try
        {
            if (!EntriesOf(workspace, workspace.Root).SequenceEqual(content.Entries))
            {
                return;
            }
        }
        catch (Exception changed) when (changed is IOException or UnauthorizedAccessException)
        {
            return;
        }

        workspace.PassOn();
        lock (_idle)
        {
            _idle.Add((workspace, content, time.GetTimestamp()));
            _expiry ??= time.CreateTimer(_ => RemoveOld(s_idleLimit), null, s_idleLimit, s_idleLimit);
        }

        RemoveOld(TimeSpan.MaxValue);
    }

    public void Dispose() => RemoveOld(TimeSpan.MinValue);

    private static bool HasInputsOf(Workspace spare, Workspace next) =>
        spare.Order.Activity.Campaign == next.Order.Activity.Campaign
        && spare.Order.Spec.Inputs.Select(one => one with { Mirrors = [] })
            .SequenceEqual(next.Order.Spec.Inputs.Select(one => one with { Mirrors = [] }));

    // A folder has another size and time after a file has come and gone.
    private static IEnumerable<(string Name, FileStat Facts)> EntriesOf(Workspace workspace, string folder)
    {
        foreach (string path in Directory.EnumerateFileSystemEntries(folder, "*", s_all))
        {
            FileStat facts = FileCalls.Stat(path, follow: false) ?? default;
            string name = path == workspace.WorkingDir ? "" : Path.GetFileName(path);
            yield return (name, facts.IsFolder ? new FileStat(facts.Mode, facts.Links, facts.Inode, 0, 0, 0) : facts);
            foreach ((string, FileStat) inner in facts.IsFolder ? EntriesOf(workspace, path) : [])
            {
                yield return inner;
            }
        }
    }

    private void RemoveOld(TimeSpan age)
    {
        List<string> old = [];
        lock (_idle)
        {
            while (_idle.Count > s_maxIdle || (_idle is [var first, ..] && time.GetElapsedTime(first.Since) > age))
            {
                old.Add(_idle[0].Place.Root);
                _idle.RemoveAt(0);
            }

            if (_idle.Count == 0)
            {
                Interlocked.Exchange(ref _expiry, null)?.Dispose();
            }
        }

        old.ForEach(folder => FolderRemoval.Remove(folder));
    }

    /// <summary>The inputs of a workspace, and all that is in it.</summary>
    internal sealed record Content(StagedInputs Inputs, IReadOnlyList<(string Name, FileStat Facts)> Entries);
}
