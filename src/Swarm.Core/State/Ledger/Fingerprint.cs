using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Everything in the log that determines what an activity produces, as named digests. Limits, placement, priorities and
/// retries are left out: they decide whether and when it completes, not what it produces.
/// </summary>
/// <remarks>Replay depends on it: a change to what it covers is a new replicated rule.</remarks>
internal sealed class Fingerprint
{
    private const int MaxNamed = 3;
    private const string MissingItems = "the missing items of a block";
    private const string OutputOf = "the output of ";
    private const string Code = "its code";

    private readonly CallKey? _call;
    private readonly List<(string Name, Digest Digest)> _parts = [];
    private readonly HashSet<string> _unknown = new(StringComparer.Ordinal);

    // The staged names of the user's files whose paths do not count, by their references.
    private readonly Dictionary<string, string> _stagedNames = new(StringComparer.Ordinal);

    // What messages call the parts of bundled files.
    private readonly Dictionary<string, string> _labels = new(StringComparer.Ordinal);

    /// <summary>The fingerprint of an activity with the inputs that it read, or would read now.</summary>
    /// <param name="campaign">Its campaign.</param>
    /// <param name="index">Its index.</param>
    /// <param name="protocol">The active protocol version.</param>
    /// <param name="isForResume">Whether it stays the same if the user's files move or a request changes.</param>
    internal Fingerprint(CampaignRecord campaign, int index, int protocol, bool isForResume = false)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        spec = isForResume ? WithoutUserPaths(spec) : spec;
        spec = isForResume && protocol >= ProtocolVersion.RequestOptions ? WithoutRequests(spec) : spec;
        _call = protocol >= ProtocolVersion.CallKeys ? CallKey.Of(spec) : null;
        if (_call is not null)
        {
            spec = CallKey.RestOf(spec);
            Add(Code, [_call.Code]);
            Add("the values that it gets", [_call.Values]);
        }

        Add("the command", [spec.Plugin, .. spec.Arguments]);
        AddEach("the option", spec.Options);
        AddEach("the variable", spec.Environment);
        Add("the working or output directory", [$"{spec.WorkingDirectory}", $"{spec.OutputDirectory}"]);
        Add("the standard streams", [spec.StandardInput ?? "", spec.StandardOutput ?? "", spec.StandardError ?? ""]);
        Add("the failure patterns", spec.FailurePatterns);
        Add(
            "the declared outputs",
            [
                .. spec.Outputs.Select(output => $"required {output}"),
                .. spec.OptionalOutputs.Select(output => $"optional {output}"),
                .. spec.OutputPatterns.Select(pattern => $"pattern {pattern.IsOptional} {pattern.Glob}"),
            ]);
        Add(
            "the list of inputs",
            [.. spec.Inputs.SelectMany(input => new[] { SourceOf(input), input.Name, input.Executable ? "x" : "" })]);
        foreach (ActivityInput input in spec.Inputs)
        {
            AddContent(campaign, index, input);
        }

        if (spec.Pause is var (length, until) && protocol >= ProtocolVersion.StartControls)
        {
            _parts.Add(("the delay", new CanonicalBytes("").Add(length).Add(until).Digest()));
        }

        // A missing input has its own part already.
        if (MissingInputs.NamesFor(campaign, index) is { Count: > 0 } missing
            && missing.Except(spec.Dependencies(), StringComparer.Ordinal).ToArray() is [_, ..] items)
        {
            Add(MissingItems, items);
        }
    }

    /// <summary>
    /// One digest of all parts and of the resources, which the result of a repeatable activity depends on.
    /// </summary>
    internal Digest KeyWith(Resources resources)
    {
        CanonicalBytes bytes = new("swarm result key 1");
        _parts.ForEach(part => bytes.Add(part.Name).Add(part.Digest));
        return bytes.Add(resources.MilliCores).Add(resources.MemoryBytes).Add(resources.Gpus).Digest();
    }

    /// <summary>Whether every part is known and equal.</summary>
    internal bool Matches(Fingerprint other) =>
        _unknown.Count + other._unknown.Count == 0 && _parts.SequenceEqual(other._parts);

    /// <summary>Whether the outputs of other activities that both read are known and equal.</summary>
    internal bool ReadsSameOutputs(Fingerprint other) =>
        _unknown.Count + other._unknown.Count == 0 && OutputsRead().SequenceEqual(other.OutputsRead());

    /// <summary>Whether a part differs that is known in both.</summary>
    internal bool DiffersFrom(Fingerprint other) => _parts.Except(other._parts).Concat(other._parts.Except(_parts))
        .Any(part => !_unknown.Contains(part.Name) && !other._unknown.Contains(part.Name));

    /// <summary>What differs from an earlier fingerprint, as a clause; empty if nothing is known to.</summary>
    internal string ChangesSince(Fingerprint earlier)
    {
        string[] names =
        [
            .. _parts.Except(earlier._parts).Concat(earlier._parts.Except(_parts))
                .Select(part => part.Name).Where(name => !earlier._unknown.Contains(name)).Distinct(),
        ];
        return string.Join(
            ", and ",
            names.GroupBy(name => HowChanged(name, earlier), LabelOf)
                .Select(group => Describe([.. group.Distinct()], group.Key)));

        string LabelOf(string name) => name == Code ? NameChangedCode(earlier)
            : _labels.GetValueOrDefault(name) ?? earlier._labels.GetValueOrDefault(name, name);
    }

    private static ActivitySpec WithoutRequests(ActivitySpec spec) =>
        spec.Options.Keys.Any(option => IsRequest(spec.Plugin, option))
            ? spec with { Options = spec.Options.Where(one => !IsRequest(spec.Plugin, one.Key)).ToDictionary() } : spec;

    // The options that decide only when and where programs run. Those that set the number of ranks are not among them.
    private static bool IsRequest(string plugin, string option) => option switch
    {
        "at-once" or "tries" when plugin == "map" => true,
        "at-once" or "walltime" or "partition" or "queue" or "account" or "qos" or "reservation" or "constraint"
            or "licenses" or "exclusive" => BatchSystems.Include(plugin),
        _ => false,
    };

    // The reuse check compares the content of a file that is read in place.
    private static bool IsUserFile(ActivityInput input, ActivitySpec spec) => input.Ref is DataRef.Relative bundled
        ? RefPath.IsWithin(bundled.Path, UserPaths.Folder)
        : input.Ref is DataRef.Uri { Scheme: "file", Digest: null }
            && spec.Environment.ContainsKey(UserPaths.InPlaceVariable);

    // A program, an image or a conda file is named by its reference in the arguments or options too.
    private ActivitySpec WithoutUserPaths(ActivitySpec spec)
    {
        foreach (ActivityInput input in spec.Inputs.Where(input => IsUserFile(input, spec)))
        {
            _stagedNames.TryAdd($"{input.Ref}", input.Name);
        }

        return _stagedNames.Count == 0 ? spec : spec with
        {
            Arguments = [.. spec.Arguments.Select(Replace)],
            Options = spec.Options.ToDictionary(pair => pair.Key, pair => Replace(pair.Value), StringComparer.Ordinal),
        };

        string Replace(string word) => word.IndexOf(UserPaths.Folder, StringComparison.Ordinal) is >= 0 and int at
            && _stagedNames.TryGetValue(word[at..], out string? name) ? $"{word[..at]}\0{name}" : word;
    }

    private IEnumerable<(string, Digest)> OutputsRead() =>
        _parts.Where(part => part.Name.StartsWith(OutputOf, StringComparison.Ordinal));

    private string SourceOf(ActivityInput input) => _stagedNames.ContainsKey($"{input.Ref}") ? "" : $"{input.Ref}";

    private static string Describe(string[] names, string how)
    {
        string more = names.Length > MaxNamed ? $" and {names.Length - MaxNamed} more" : "";
        string subject = string.Join(", ", names.Take(MaxNamed).Select(UserPaths.Shown)) + more;
        return how.Replace("*", subject, StringComparison.Ordinal);
    }

    private string NameChangedCode(Fingerprint earlier) =>
        _call is not null && earlier._call is not null && _call.ChangedSince(earlier._call).ToArray() is [_, ..] names
            ? Describe([.. names.Select(CallKey.Describe)], CallKey.IsFile(names[0]) ? "*" : "the code of *") : Code;

    // A clause with '*' in place of the parts that differ in this way.
    private string HowChanged(string name, Fingerprint earlier)
    {
        if (name == MissingItems)
        {
            return _parts.Exists(part => part.Name == name) ? "* changed" : "it ran without some items of a block";
        }

        if (earlier._parts.Contains((name, MissingInputs.Marker.Digest)))
        {
            return "it ran without *";
        }

        return _parts.Contains((name, MissingInputs.Marker.Digest)) ? "it now lacks *" : "* changed";
    }

    private void Add(string name, IReadOnlyList<string> values)
    {
        CanonicalBytes bytes = new("");
        foreach (string value in values)
        {
            bytes.Add(value);
        }

        _parts.Add((name, bytes.Digest()));
    }

    private void AddEach(string kind, IReadOnlyDictionary<string, string> values)
    {
        foreach ((string key, string value) in values.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Add($"{kind} '{Printable.Of(key)}'", [key, value]);
        }
    }

    private void AddContent(CampaignRecord campaign, int index, ActivityInput input)
    {
        if (input.Ref is DataRef.Relative bundled)
        {
            bool ignoresPath = _stagedNames.ContainsKey($"{bundled}");
            string label = $"the file '{Printable.Of(bundled.Path)}'";
            string part = ignoresPath ? $"the input '{input.Name}'" : label;
            _labels[part] = label;
            _parts.Add((part, BundledDigest(campaign, bundled.Path, ignoresPath)));
        }
        else if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer))
        {
            string name = $"{OutputOf}'{Printable.Of(output.Activity)}'";
            if (MissingInputs.IsMissing(campaign, index, producer))
            {
                _parts.Add((name, MissingInputs.Marker.Digest));
            }
            else if ((campaign.Reuse.ReplacedInput(index, producer) ?? campaign.Activities[producer].Outputs)
                is { } outputs)
            {
                _parts.Add((name, ProducedDigest(outputs, output.Path)));
            }
            else
            {
                _unknown.Add(name);
            }
        }
    }

    private static Digest BundledDigest(CampaignRecord campaign, string path, bool ignoresPath)
    {
        string key = ignoresPath ? $"/{path}" : path;
        if (campaign.Reuse.BundledDigests.TryGetValue(key, out Digest digest))
        {
            return digest;
        }

        IReadOnlyList<CarriedFile> files = campaign.Graph.Files;
        CanonicalBytes bytes = new("");
        int exact = FirstFrom(files, path);
        bool isFolder = path.Length > 0 && (exact == files.Count || files[exact].Path != path);
        int first = isFolder ? FirstFrom(files, path + "/") : exact;
        for (int i = first; i < files.Count && RefPath.IsWithin(files[i].Path, path); i++)
        {
            bytes.Add(ignoresPath ? files[i].Path[path.Length..] : files[i].Path)
                .Add(files[i].Digest).Add(files[i].Executable ? 1 : 0);
        }

        return campaign.Reuse.BundledDigests[key] = bytes.Digest();
    }

    private static int FirstFrom(IReadOnlyList<CarriedFile> files, string path)
    {
        (int low, int high) = (0, files.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = string.CompareOrdinal(files[middle].Path, path) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    // A reference may leave out the name of the declared output. The files of a large manifest are not in the log.
    internal static Digest ProducedDigest(OutputManifest outputs, string path)
    {
        if (outputs.Files is null)
        {
            return outputs.Digest;
        }

        CanonicalBytes bytes = new("");
        foreach (OutputFile file in outputs.Files)
        {
            string below = file.Path[(file.Path.IndexOf('/') + 1)..];
            if (path.Length == 0 || RefPath.IsWithin(file.Path, path) || RefPath.IsWithin(below, path))
            {
                bytes.Add(file.Path).Add(file.Digest).Add(file.IsDirectory ? 2 : file.Executable ? 1 : 0);
            }
        }

        return bytes.Digest();
    }
}
