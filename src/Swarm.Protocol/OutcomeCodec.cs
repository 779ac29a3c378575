using Swarm.Model;
using Kind = Swarm.Protocol.V1.ActivityOutcome.KindOneofCase;
using Raw = Swarm.Protocol.V1.ActivityOutcome.Types;

namespace Swarm.Protocol;

/// <summary>Converts attempt outcomes and output manifests to and from protobuf.</summary>
public static class OutcomeCodec
{
    private const int MaxErrorCode = 999;
    private const int MaxOutageName = 200;

    /// <summary>Encodes an outcome.</summary>
    public static V1.ActivityOutcome Encode(ActivityOutcome outcome) => outcome switch
    {
        ActivityOutcome.Succeeded succeeded => new V1.ActivityOutcome
        {
            Succeeded = new Raw.Succeeded
            {
                Outputs = Encode(succeeded.Outputs),
                Figures = ModelCodec.Encode(succeeded.Figures),
                Warning = succeeded.Warning,
                Value = Google.Protobuf.UnsafeByteOperations.UnsafeWrap(succeeded.Outputs.Content),
            },
            Facts = FactsCodec.EncodeStored(outcome.Facts, succeeded.Warning),
        },
        ActivityOutcome.Failed failed => new V1.ActivityOutcome
        {
            Failed = new Raw.Failed
            {
                Code = (int)failed.Code,
                Message = failed.Message,
                Figures = ModelCodec.Encode(failed.Figures),
            },
            Outage = EncodeOutage(failed.Outage),
            Facts = FactsCodec.EncodeStored(outcome.Facts, failed.Message),
        },
        ActivityOutcome.Released released => new V1.ActivityOutcome
        {
            Released = new Raw.Released
            {
                Code = (int)released.Code,
                Message = released.Message,
                MissingProducer = released.MissingProducer + 1,
            },
            Outage = EncodeOutage(released.Outage),
            Facts = FactsCodec.EncodeStored(outcome.Facts, released.Message),
        },
    };

    /// <summary>Decodes an outcome.</summary>
    /// <exception cref="FormatException">It is missing, of an unknown kind, or invalid.</exception>
    public static ActivityOutcome Decode(V1.ActivityOutcome? wire)
    {
        ActivityOutcome outcome = DecodeKind(wire);
        return wire!.Facts is { } facts ? outcome with { Facts = FactsCodec.Decode(facts) } : outcome.AsRead();
    }

    private static ActivityOutcome DecodeKind(V1.ActivityOutcome? wire) => wire?.KindCase switch
    {
        Kind.Succeeded => new ActivityOutcome.Succeeded(
            LoggedValues.AddTo(Decode(wire.Succeeded.Outputs), wire.Succeeded.Value.Span),
            ModelCodec.Decode(wire.Succeeded.Figures))
            .WithWarning(wire.Succeeded.Warning),
        Kind.Failed => new ActivityOutcome.Failed(
            DecodeCode(wire.Failed.Code), wire.Failed.Message, ModelCodec.Decode(wire.Failed.Figures))
        {
            Outage = DecodeOutage(wire.Outage),
        },
        Kind.Released => new ActivityOutcome.Released(
            DecodeCode(wire.Released.Code),
            wire.Released.Message,
            wire.Released.MissingProducer >= 0
                ? wire.Released.MissingProducer - 1
                : throw new FormatException("a missing producer has a negative number"))
        {
            Outage = DecodeOutage(wire.Outage),
        },
        _ => throw new FormatException("an outcome is missing, or of a kind that this version does not know"),
    };

    /// <summary>Encodes an output manifest.</summary>
    public static V1.OutputManifest Encode(OutputManifest manifest)
    {
        V1.OutputManifest wire = new()
        {
            Digest = ModelCodec.Encode(manifest.Digest),
            Count = manifest.Count,
            TotalBytes = manifest.TotalBytes,
            Inline = manifest.Files is not null,
        };
        wire.Files.AddRange((manifest.Files ?? []).Select(ModelCodec.Encode));
        return wire;
    }

    /// <summary>
    /// Decodes an output manifest. Inline files are verified against its digest, count and total size.
    /// </summary>
    /// <exception cref="FormatException">It is missing or inconsistent, or has an invalid file.</exception>
    public static OutputManifest Decode(V1.OutputManifest? wire)
    {
        if (wire is null)
        {
            throw new FormatException("an output manifest is missing");
        }

        Digest digest = ModelCodec.Decode(wire.Digest);
        if (wire.Inline)
        {
            return DecodeInline(wire, digest);
        }

        return wire is { Count: > OutputManifest.MaxInline, TotalBytes: >= 0, Files.Count: 0 }
            ? new OutputManifest(digest, wire.Count, wire.TotalBytes, null)
            : throw new FormatException("an output manifest omits its files although they fit inline");
    }

    private static OutputManifest DecodeInline(V1.OutputManifest wire, Digest digest)
    {
        if (wire.Files.Count > OutputManifest.MaxInline)
        {
            throw new FormatException($"an output manifest names more than {OutputManifest.MaxInline} files");
        }

        List<OutputFile> files = new(wire.Files.Count);
        long totalBytes = 0;
        foreach (V1.OutputFile one in wire.Files)
        {
            OutputFile file = ModelCodec.Decode(one);
            files.Add(file);
            totalBytes = file.SizeBytes <= long.MaxValue - totalBytes
                ? totalBytes + file.SizeBytes
                : throw new FormatException("the total size of an output manifest is out of range");
        }

        OutputManifest manifest = files.Count == 0 ? OutputManifest.Empty : OutputManifest.Of(files);
        bool isConsistent = manifest.Digest == digest && manifest.Count == wire.Count && totalBytes == wire.TotalBytes;
        return isConsistent && files.DistinctBy(file => file.Path).Count() == files.Count
            ? manifest
            : throw new FormatException("an output manifest contradicts its own files");
    }

    private static Raw.Outage? EncodeOutage(Outage? outage) =>
        outage is null ? null : new() { Kind = (int)outage.Kind, Name = outage.Name, Confirmed = outage.IsConfirmed };

    // An invalid one is left out and not refused, because older agents accept the entry.
    private static Outage? DecodeOutage(Raw.Outage? wire) =>
        wire is { Kind: >= 0 and <= (int)OutageKind.Permanent, Name.Length: <= MaxOutageName }
            ? new((OutageKind)wire.Kind, Printable.Of(wire.Name, MaxOutageName), wire.Confirmed) : null;

    private static ErrorCode DecodeCode(int number) => number is >= 0 and <= MaxErrorCode
        ? (ErrorCode)number
        : throw new FormatException($"{number} is not a valid error code");
}
