using System.Collections.Concurrent;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>Keeps the downloads of a campaign's outputs away from the files that it takes as inputs.</summary>
/// <remarks>
/// A campaign without steps, such as an imported workflow, may read its last result and expect it to be replaced, as
/// in a warm start. Its input is therefore set aside instead. The result of a project's step may
/// replace a file of that project, as its engine does by hand. That file remains an input of later runs.
/// </remarks>
/// <param name="record">The campaign's record.</param>
/// <param name="folder">The results folder.</param>
internal sealed class InputGuard(DispatchRecord record, ResultFolder folder)
{
    private readonly ConcurrentQueue<string> _moved = [];

    // Whether each target was written. One that is new in an input folder is no input.
    private readonly ConcurrentDictionary<string, bool> _targets = [];
    private DispatchRecord _record = record;
    private InputPaths _inputs = new(record.Inputs);

    /// <summary>The warning about the inputs that were set aside, if there are any.</summary>
    internal IEnumerable<string> Warnings => _moved.IsEmpty ? [] :
    [
        $"moved {_moved.Count} input(s) that results replace to '{folder.Aside}': "
            + EarlierRuns.Named([.. _moved.Order(StringComparer.Ordinal)]),
    ];

    /// <summary>Takes the inputs and projects that the program of an open campaign has added.</summary>
    internal void Update(DispatchRecord latest) => (_record, _inputs) = (latest, new(latest.Inputs));

    /// <summary>Whether there is an input at a full path.</summary>
    internal bool IsInput(string path) => !_targets.GetValueOrDefault(path) && _inputs.Contains(path);

    /// <summary>Whether a file may be written. If an input there has its content, it counts as saved.</summary>
    internal async Task<bool> MayWriteAsync(
        string activity, string target, OutputFile file, CancellationToken cancellationToken)
    {
        if (!IsInput(target))
        {
            return _targets[target] = true;
        }

        if (await FileContent.IsAsync(RealPaths.Of(target), [file], cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        if (ProjectFolder.Holds(_record.Projects.GetValueOrDefault(activity), target))
        {
            // FolderUpdate sets the file aside once the result has arrived.
            return true;
        }

        if (!_record.IsPipeline)
        {
            string path = Path.GetRelativePath(folder.Root, target);
            folder.SetAside(path);
            _moved.Enqueue(path);
        }

        return _targets[target] = !_record.IsPipeline;
    }

    /// <exception cref="SwarmException">A file was not saved.</exception>
    internal void RequireAllSaved()
    {
        string[] refused = [.. _targets.Where(one => !one.Value).Select(one => one.Key).Order(StringComparer.Ordinal)];
        if (refused.Length > 0)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"{refused.Length} result(s) were not saved, because they would replace inputs of the campaign: "
                + $"{EarlierRuns.Named(refused)}. Fetch them into another folder with 'swarm data get CAMPAIGN DIR'.");
        }
    }
}
