using System.Collections.ObjectModel;
using Google.Protobuf.Collections;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Decodes activities from the wire format. A value that cannot be parsed is reported as a problem and omitted.
/// </summary>
/// <param name="problems">Receives the problems.</param>
/// <param name="depth">The number of generators' bodies around the activities.</param>
internal sealed class ActivityReader(List<CampaignProblem> problems, int depth = 0)
{
    private const long MaxMicros = long.MaxValue / TimeSpan.TicksPerMicrosecond;

    private readonly InternCache<string> _strings = new(text => text);
    private readonly InternCache<DataRef> _references = new(DataRef.Parse);
    private readonly InternCache<Placement> _placements = new(Placement.ParseForActivity);
    private Resources _lastResources = Resources.OneCore;

    internal ActivitySpec Read(V1.Activity wire) => new()
    {
        Name = wire.Name,
        Plugin = _strings.Get(wire.Plugin),
        Arguments = ReadStrings(wire.Arguments),
        Options = ReadPairs(wire.Options),
        Environment = ReadPairs(wire.Environment),
        Inputs = ReadInputs(wire),
        Outputs = ReadOutputs(wire, wire.Outputs),
        After = ReadStrings(wire.After),
        WorkingDirectory = ReadFolder(wire, wire.WorkingDirectory),
        OutputDirectory = ReadFolder(wire, wire.OutputDirectory),
        Placement = Parsed(wire, _placements, wire.Placement) ?? Placement.Anywhere,
        Resources = ReadResources(wire.Resources),
        Retries = wire.Retries,
        TimeLimit = ReadTime(wire, wire.TimeLimitMicros),
        Lease = wire.HasLeaseMicros ? ReadTime(wire, wire.LeaseMicros) ?? TimeSpan.Zero : null,
        WaitLimit = wire.HasWaitLimitMicros ? ReadTime(wire, wire.WaitLimitMicros) ?? TimeSpan.Zero : null,
        ExpectedTime = ReadTime(wire, wire.ExpectedMicros),
        IsRepeatable = wire.Repeatable,
        IsIntermediate = wire.Intermediate,
        Copies = wire.Copies,
        Priority = wire.Priority,
        Limits = wire.Limits.Count == 0
            ? Array.Empty<ConcurrencyLimit>()
            : [.. wire.Limits.Select(limit => new ConcurrencyLimit(_strings.Get(limit.Name), limit.Max))],
        RetryPolicy = wire.RetryPolicy is { } retry
            ? new(retry.MemoryPercent, retry.TimePercent, ReadTime(wire, retry.DelayMicros) ?? TimeSpan.Zero)
            : null,
        Checkpoint = wire.Checkpoint is { } saved
            ? new(ReadStrings(saved.Paths), ReadTime(wire, saved.IntervalMicros), ReadTime(wire, saved.GraceMicros))
            : null,
        OptionalOutputs = ReadOutputs(wire, wire.OptionalOutputs),
        OutputPatterns = wire.OutputPatterns.Count == 0
            ? Array.Empty<OutputPattern>()
            : [.. wire.OutputPatterns.Select(
                pattern => new OutputPattern(_strings.Get(pattern.Glob), pattern.IsOptional))],
        StandardInput = ReadOptional(wire.StandardInput),
        StandardOutput = ReadOptional(wire.StandardOutput),
        StandardError = ReadOptional(wire.StandardError),
        FailurePatterns = ReadStrings(wire.FailurePatterns),
        Metadata = ReadPairs(wire.Metadata),
        OutputMetadata = wire.OutputMetadata.Count == 0
            ? Array.Empty<FileMetadata>() : [.. wire.OutputMetadata.Select(Read)],
        Expansion = wire.Expansion is null ? null : ExpansionCodec.Read(wire, problems, depth),
        GeneratedBy = ReadOptional(wire.GeneratedBy),
        Hook = wire.Hook is { } hook ? new ActivityHook((HookEvent)hook.On, ReadOptional(hook.Target)) : null,
        NeedsApproval = wire.NeedsApproval,
        StartsOnce = wire.StartsOnce,
        Automatic = (AutomaticLimits)wire.Automatic,
        InPlaceBytes = wire.InPlaceBytes,
        Pause = wire.Pause is { } pause ? new(pause.LengthMicros, pause.UntilMicros) : null,
        StaysAtSite = wire.StaysAtSite,
        ReleasesOutputs = wire.ReleasesOutputs,
        Provided = wire.Provided is null ? null : Read(wire.Provided),
        Delegated = DelegatedAttemptCodec.Read(wire.Delegated),
        Step = ReadOptional(wire.Step),
        Results = wire.Results.Count == 0
            ? Array.Empty<SavedOutput>()
            : [.. wire.Results.Select(saved => new SavedOutput(_strings.Get(saved.Output), saved.Path))],
        IsForced = wire.Forced,
        Append = wire.Append,
        Declaration = wire.Declaration,
        Horizon = wire.Horizon,
        RunsEachTime = wire.RunsEachTime,
        IsCleanUp = wire.CleanUp,
        Instrument = wire.Instrument.Length == 0 ? null : new(_strings.Get(wire.Instrument), (HoldChange)wire.Hold),
        Service = wire.Service.Length == 0 ? null : new(
            _strings.Get(wire.Service), (ServiceRole)wire.ServiceRole, (ServiceRecovery)wire.ServiceRecovery,
            wire.ServicePrevious),
        Awaited = wire.Awaited.Count == 0
            ? Array.Empty<AwaitedStep>()
            : [.. wire.Awaited.Select(one => new AwaitedStep(one.Activity, one.ForEffect))],
        Steers = ExpansionCodec.Read(wire.Steers),
        IsUnsigned = wire.Unsigned,
    };

    internal FileMetadata Read(V1.FileMetadata wire) => new(_strings.Get(wire.Path), ReadPairs(wire.Metadata));

    // An older agent skips the field, so a bad value must not make the campaign invalid.
    private static ProvidedOutputs? Read(V1.ProvidedOutputs wire)
    {
        try
        {
            return new ProvidedOutputs(
                OutcomeCodec.Decode(wire.Manifest), wire.Source.Length > 0 ? CampaignId.Parse(wire.Source) : null);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private string? ReadOptional(string text) => text.Length == 0 ? null : _strings.Get(text);

    private string[] ReadStrings(RepeatedField<string> wire)
    {
        if (wire.Count == 0)
        {
            return [];
        }

        string[] strings = new string[wire.Count];
        for (int i = 0; i < strings.Length; i++)
        {
            strings[i] = _strings.Get(wire[i]);
        }

        return strings;
    }

    private IReadOnlyDictionary<string, string> ReadPairs(MapField<string, string> wire)
    {
        if (wire.Count == 0)
        {
            return ReadOnlyDictionary<string, string>.Empty;
        }

        Dictionary<string, string> pairs = new(wire.Count, StringComparer.Ordinal);
        foreach ((string key, string value) in wire)
        {
            pairs.Add(_strings.Get(key), _strings.Get(value));
        }

        return pairs;
    }

    private ActivityInput[] ReadInputs(V1.Activity wire)
    {
        ActivityInput[] inputs = new ActivityInput[wire.Inputs.Count];
        int count = 0;
        foreach (V1.Input input in wire.Inputs)
        {
            if (Parsed(wire, _references, input.Reference) is { } reference)
            {
                inputs[count++] = new ActivityInput(reference, _strings.Get(input.Name), input.Executable)
                {
                    IsReadOnly = input.ReadOnly,
                    IsWritable = input.Writable,
                    IsIfCompleted = input.IfCompleted,
                    Mirrors = input.Mirrors.Count == 0 ? [] : ReadMirrors(input),
                };
            }
        }

        return count == inputs.Length ? inputs : inputs[..count];
    }

    // An older agent skips the field, so a bad value must not make the campaign invalid.
    private static DataRef.Uri[] ReadMirrors(V1.Input input)
    {
        return [.. input.Mirrors.Select(Parse).OfType<DataRef.Uri>()];

        static DataRef? Parse(string text)
        {
            try
            {
                return DataRef.Parse(text);
            }
            catch (FormatException)
            {
                return null;
            }
        }
    }

    private DataRef[] ReadOutputs(V1.Activity wire, RepeatedField<string> references)
    {
        if (references.Count == 0)
        {
            return [];
        }

        DataRef[] outputs = new DataRef[references.Count];
        for (int i = 0; i < outputs.Length; i++)
        {
            // An unparsable output gets a placeholder, so that its readers are not told that there is no output. The
            // control character keeps it distinct from any valid reference.
            outputs[i] = Parsed(wire, _references, references[i]) ?? new DataRef.Relative($"\0{i}");
        }

        return outputs;
    }

    private DataRef? ReadFolder(V1.Activity wire, string text) =>
        text.Length == 0 ? null : Parsed(wire, _references, text);

    private Resources ReadResources(V1.Resources? wire)
    {
        if (wire is null)
        {
            return Resources.OneCore;
        }

        Resources resources = ModelCodec.Decode(wire);
        return _lastResources = resources == _lastResources ? _lastResources : resources;
    }

    private TimeSpan? ReadTime(V1.Activity wire, long micros)
    {
        if (micros is >= -MaxMicros and <= MaxMicros)
        {
            return micros == 0 ? null : TimeSpan.FromMicroseconds(micros);
        }

        Add(wire, $"a time of {micros} microseconds is out of range", "leave it out for no limit");
        return null;
    }

    private T? Parsed<T>(V1.Activity wire, InternCache<T> table, string text)
        where T : class
    {
        try
        {
            return table.Get(text);
        }
        catch (FormatException bad)
        {
            Add(wire, bad.Message.TrimEnd('.'), "correct the text");
            return null;
        }
    }

    private void Add(V1.Activity wire, string what, string remedy) =>
        problems.Add(new CampaignProblem(wire.Name, what, remedy));
}
