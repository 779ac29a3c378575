using Google.Protobuf.Collections;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>Encodes activities and bundled files in the wire format, omitting default values.</summary>
internal static class ActivityWriter
{
    /// <summary>The text that parses to a reference; empty for none.</summary>
    internal static string TextOf(DataRef? reference) => reference switch
    {
        null => "",

        // Without the prefix, a file named '@x' would be read as a folder, and one named ' ' as nothing.
        DataRef.Relative { Path: [var first, ..] path } when first == '@' || string.IsNullOrWhiteSpace(path) =>
            $"./{reference}",
        _ => reference.ToString()!,
    };

    internal static V1.Activity Write(ActivitySpec activity)
    {
        V1.Activity wire = new()
        {
            Name = activity.Name,
            Plugin = activity.Plugin,
            WorkingDirectory = TextOf(activity.WorkingDirectory),
            OutputDirectory = TextOf(activity.OutputDirectory),
            Placement = activity.Placement.ToString(),
            Resources = activity.Resources == Resources.OneCore ? null : ModelCodec.Encode(activity.Resources),
            Retries = activity.Retries,
            TimeLimitMicros = MicrosOf(activity.TimeLimit),
            ExpectedMicros = MicrosOf(activity.ExpectedTime),
            Repeatable = activity.IsRepeatable,
            Intermediate = activity.IsIntermediate,
            Copies = activity.Copies,
            Priority = activity.Priority,
            RetryPolicy = Write(activity.RetryPolicy),
            Checkpoint = Write(activity.Checkpoint),
            StandardInput = activity.StandardInput ?? "",
            StandardOutput = activity.StandardOutput ?? "",
            StandardError = activity.StandardError ?? "",
            Expansion = activity.Expansion is { } expansion ? ExpansionCodec.Write(expansion) : null,
            GeneratedBy = activity.GeneratedBy ?? "",
            Hook = activity.Hook is { } hook
                ? new V1.Hook { On = (V1.Hook.Types.Event)hook.On, Target = hook.Target ?? "" }
                : null,
            NeedsApproval = activity.NeedsApproval,
            StartsOnce = activity.StartsOnce,
            Automatic = (int)activity.Automatic,
            InPlaceBytes = activity.InPlaceBytes,
            Pause = activity.Pause is var (length, until) ? new() { LengthMicros = length, UntilMicros = until } : null,
            StaysAtSite = activity.StaysAtSite,
            ReleasesOutputs = activity.ReleasesOutputs,
            Provided = activity.Provided is { } files
                ? new() { Manifest = OutcomeCodec.Encode(files.Manifest), Source = files.Source?.Text ?? "" }
                : null,
            Delegated = DelegatedAttemptCodec.Write(activity.Delegated),
            Step = activity.Step ?? "",
            Forced = activity.IsForced,
            Append = activity.Append,
            Declaration = activity.Declaration,
            Horizon = activity.Horizon,
            RunsEachTime = activity.RunsEachTime,
            CleanUp = activity.IsCleanUp,
            Instrument = activity.Instrument?.Name ?? "",
            Hold = (int)(activity.Instrument?.Hold ?? HoldChange.None),
            Service = activity.Service?.Name ?? "",
            ServiceRole = (int)(activity.Service?.Role ?? 0),
            ServiceRecovery = (int)(activity.Service?.Recovery ?? 0),
            ServicePrevious = activity.Service?.Previous ?? "",
            Steers = ExpansionCodec.Write(activity.Steers),
            Unsigned = activity.IsUnsigned,
        };
        WriteWaits(activity, wire);
        wire.Arguments.AddRange(activity.Arguments);
        WritePairs(activity.Options, wire.Options);
        WritePairs(activity.Environment, wire.Environment);
        wire.Inputs.AddRange(activity.Inputs.Select(Write));
        wire.Outputs.AddRange(activity.Outputs.Select(TextOf));
        wire.After.AddRange(activity.After);
        wire.Awaited.AddRange(
            activity.Awaited.Select(
                one => new V1.AwaitedStep { Activity = one.Activity, ForEffect = one.IsForEffect }));
        wire.Limits.AddRange(
            activity.Limits.Select(limit => new V1.ConcurrencyLimit { Name = limit.Name, Max = limit.Max }));
        wire.OptionalOutputs.AddRange(activity.OptionalOutputs.Select(TextOf));
        wire.OutputPatterns.AddRange(activity.OutputPatterns.Select(
            pattern => new V1.OutputPattern { Glob = pattern.Glob, IsOptional = pattern.IsOptional }));
        wire.FailurePatterns.AddRange(activity.FailurePatterns);
        wire.Results.AddRange(activity.Results.Select(Write));
        WritePairs(activity.Metadata, wire.Metadata);
        if (activity.OutputMetadata.Count > 0)
        {
            wire.OutputMetadata.AddRange(activity.OutputMetadata.Select(Write));
        }

        return wire;
    }

    internal static V1.FileMetadata Write(FileMetadata file)
    {
        V1.FileMetadata wire = new() { Path = file.Path };
        WritePairs(file.Values, wire.Metadata);
        return wire;
    }

    internal static V1.SavedOutput Write(SavedOutput saved) => new() { Output = saved.Output, Path = saved.Path };

    internal static V1.CarriedFile Write(CarriedFile file) => new()
    {
        Path = file.Path,
        Digest = ModelCodec.Encode(file.Digest),
        SizeBytes = (ulong)file.SizeBytes,
        Executable = file.Executable,
        Source = file.Source,
    };

    internal static V1.Input Write(ActivityInput input) => new()
    {
        Reference = TextOf(input.Ref),
        Name = input.Name,
        Executable = input.Executable,
        ReadOnly = input.IsReadOnly,
        Writable = input.IsWritable,
        IfCompleted = input.IsIfCompleted,
        Mirrors = { input.Mirrors.Select(mirror => mirror.ToString()) },
    };

    private static V1.RetryPolicy? Write(RetryPolicy? policy) => policy is null ? null : new()
    {
        MemoryPercent = policy.MemoryPercent,
        TimePercent = policy.TimePercent,
        DelayMicros = policy.Delay.Ticks / TimeSpan.TicksPerMicrosecond,
    };

    private static V1.CheckpointPolicy? Write(CheckpointPolicy? policy) => policy is null ? null : new()
    {
        Paths = { policy.Paths },
        IntervalMicros = MicrosOf(policy.Interval),
        GraceMicros = MicrosOf(policy.Grace),
    };

    /// <summary>Sorts by key, because a protobuf map is serialized in insertion order.</summary>
    internal static void WritePairs(IReadOnlyDictionary<string, string> pairs, MapField<string, string> wire)
    {
        if (pairs.Count == 0)
        {
            return;
        }

        foreach ((string key, string value) in pairs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            wire.Add(key, value);
        }
    }

    /// <summary>0 means "none" on the wire, so the shortest time there is one microsecond.</summary>
    private static long MicrosOf(TimeSpan? time) =>
        time is { } span ? Math.Max(1, span.Ticks / TimeSpan.TicksPerMicrosecond) : 0;

    private static void WriteWaits(ActivitySpec activity, V1.Activity wire)
    {
        if (activity.Lease is { } lease)
        {
            wire.LeaseMicros = lease.Ticks / TimeSpan.TicksPerMicrosecond;
        }

        if (activity.WaitLimit is { } limit)
        {
            wire.WaitLimitMicros = limit.Ticks / TimeSpan.TicksPerMicrosecond;
        }
    }
}
