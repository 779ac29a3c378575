using Swarm.Core.Messages;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// What one campaign records for reuse: where its results came from, and which activities check an earlier result.
/// Most activities have no entry here.
/// </summary>
internal sealed partial class ReuseRecord
{
    private readonly Dictionary<int, ReuseCheck> _checks = [];
    private readonly Dictionary<int, ResultOrigin> _origins = [];
    private readonly Dictionary<int, Provenance> _provenance = [];
    private readonly Dictionary<int, string> _reasons = [];
    private readonly Dictionary<int, Dictionary<int, OutputManifest>> _replacedInputs = [];
    private readonly HashSet<int> _reusedLocally = [];
    private readonly HashSet<int> _unverified = [];
    private readonly HashSet<int> _demanded = [];

    /// <summary>The campaign that this one resumes, or null.</summary>
    internal CampaignId? Resumes { get; set; }

    /// <summary>The digests of the campaign's own files and folders, by path, as far as they were needed.</summary>
    internal Dictionary<string, Digest> BundledDigests { get; } = new(StringComparer.Ordinal);

    /// <summary>The activities whose check waits for its turn.</summary>
    internal Queue<int> Waiting { get; } = new();

    /// <summary>From protocol 14: the unfinished activities whose last result was made from other inputs.</summary>
    internal SortedSet<int> Outdated { get; } = [];

    /// <summary>How many checks are assigned.</summary>
    internal int OpenChecks { get; set; }

    /// <summary>The waiting or assigned check of an activity, or null.</summary>
    internal ReuseCheck? CheckOf(int index) => _checks.Count == 0 ? null : _checks.GetValueOrDefault(index);

    /// <summary>The run whose result an activity adopted; null if it has its own.</summary>
    internal ResultOrigin? OriginOf(int index) => _origins.GetValueOrDefault(index);

    /// <summary>How many activities were completed without running.</summary>
    internal int ReusedCount => _origins.Count + _reusedLocally.Count;

    /// <summary>Whether an activity was completed without running.</summary>
    internal bool IsReused(int index) => _origins.ContainsKey(index) || _reusedLocally.Contains(index);

    /// <summary>What the run of an activity saw outside the campaign.</summary>
    internal Provenance ProvenanceOf(int index) => _provenance.GetValueOrDefault(index, Provenance.None);

    /// <summary>Why an activity has to run; empty if no earlier result was considered.</summary>
    internal string RerunReason(int index) => _reasons.Count == 0 ? "" : _reasons.GetValueOrDefault(index, "");

    /// <summary>The outputs of a producer that an activity read, if the producer ran again since.</summary>
    internal OutputManifest? ReplacedInput(int index, int producer) =>
        _replacedInputs.GetValueOrDefault(index)?.GetValueOrDefault(producer);

    /// <summary>Starts or ends the check of an activity.</summary>
    internal void SetCheck(int index, ReuseCheck? check)
    {
        if (check is null)
        {
            _checks.Remove(index);
        }
        else
        {
            _checks[index] = check;
        }
    }

    /// <summary>Records why an activity has to run. It is not considered for reuse again.</summary>
    internal void MustRun(int index, string reason)
    {
        _reasons[index] = reason;
        _checks.Remove(index);
    }

    /// <summary>Whether some reused intermediate outputs may no longer exist.</summary>
    internal bool HasUnverified => _unverified.Count > 0;

    /// <summary>Whether an activity's intermediate outputs were reused without a check that they exist.</summary>
    internal bool IsUnverified(int index) => _unverified.Contains(index);

    /// <summary>Whether an activity has to read the outputs of this one, so that a check must find them.</summary>
    internal bool IsDemanded(int index) => _demanded.Contains(index);

    /// <summary>Records that the outputs of an activity are needed.</summary>
    /// <returns>Whether it was reused without a check that they exist.</returns>
    internal bool Demand(int index) => _unverified.Remove(index) && _demanded.Add(index);

    /// <summary>Forgets the result of an activity that is reopened.</summary>
    internal void Forget(int index)
    {
        _origins.Remove(index);
        _reusedLocally.Remove(index);
        _unverified.Remove(index);
    }

    /// <summary>Records that an activity adopted the result of an earlier run.</summary>
    internal void Adopt(int index, ReuseCheck check)
    {
        _checks.Remove(index);
        _origins[index] = check.Origin;
        if (!check.Candidate.NeedsOutputs)
        {
            _unverified.Add(index);
        }
    }

    /// <summary>Records the result of an activity's own attempt.</summary>
    internal void Produce(int index, Provenance? provenance, bool isFromLocalCache)
    {
        if (provenance is null)
        {
            _provenance.Remove(index);
        }
        else
        {
            _provenance[index] = provenance;
        }

        if (isFromLocalCache)
        {
            _reusedLocally.Add(index);
        }
    }

    /// <summary>Remembers the outputs that an activity read before their producer runs again.</summary>
    internal void ReplaceInput(int index, int producer, OutputManifest outputs)
    {
        if (!_replacedInputs.TryGetValue(index, out Dictionary<int, OutputManifest>? inputs))
        {
            _replacedInputs[index] = inputs = [];
        }

        inputs.TryAdd(producer, outputs);
    }

    /// <summary>A new attempt of an activity reads the present outputs of its producers.</summary>
    internal void ResetInputs(int index) => _replacedInputs.Remove(index);
}
