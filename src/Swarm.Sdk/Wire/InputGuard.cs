using System.Collections.Concurrent;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Wire;

/// <summary>Keeps the downloads of a campaign's outputs away from the files that it takes as inputs.</summary>
/// <param name="record">The campaign's record.</param>
internal sealed class InputGuard(DispatchRecord record)
{
    private readonly InputPaths _inputs = new(record.Inputs);

    // Whether each target was written. One that is new in an input folder is no input.
    private readonly ConcurrentDictionary<string, bool> _targets = [];

    /// <summary>Whether there is an input at a full path.</summary>
    internal bool IsInput(string path) => !_targets.GetValueOrDefault(path) && _inputs.Contains(path);

    /// <summary>Whether a file may be written. If an input there has its content, it counts as saved.</summary>
    internal async Task<bool> MayWriteAsync(string target, OutputFile file, CancellationToken cancellationToken)
    {
        if (!IsInput(target))
        {
            return _targets[target] = true;
        }

        if (!await FileContent.IsAsync(RealPaths.Of(target), [file], cancellationToken).ConfigureAwait(false))
        {
            _targets[target] = false;
        }

        return false;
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
