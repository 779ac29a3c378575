using System.IO.Compression;
using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>Converts generators, their bodies and their results to and from protobuf.</summary>
internal static class ExpansionCodec
{
    /// <summary>The most bytes of a generator's result, and of the file that it reads.</summary>
    internal const int MaxResultBytes = 16 << 20;

    /// <summary>The most bytes of a compressed result, which is part of one log entry.</summary>
    internal const int MaxCompressedBytes = 512 << 10;

    private const int BrotliQuality = 5;
    private const int BrotliWindow = 22;

    internal static V1.Expansion Write(Expansion expansion)
    {
        V1.Expansion wire = new()
        {
            Kind = (V1.Expansion.Types.Kind)expansion.Kind,
            Join = expansion.Join,
            Bounds = expansion.Bounds is { } bounds ? Write(bounds) : null,
            MaxItems = expansion.MaxItems,
            Level = expansion.Level,
            Separator = expansion.Separator,
            Round = expansion.Round,
            Previous = expansion.Previous,
            Until = expansion.Until?.ToString() ?? "",
            Done = expansion.IsDone,
            Generated = expansion.Generated,
            SizeBytes = expansion.SizeBytes,
            Pattern = expansion.Pattern,
        };
        if (expansion.KeyColumn is { } column)
        {
            wire.KeyColumn = column;
        }

        if (expansion.Body is { } body)
        {
            wire.Body = Write(body).ToByteString();
        }

        if (expansion.Otherwise is { } otherwise)
        {
            wire.Otherwise = Write(otherwise).ToByteString();
        }

        return wire;
    }

    internal static V1.SubCampaign Write(SubCampaign body) => new()
    {
        Activities = { body.Activities.Select(ActivityWriter.Write) },
        Results = { body.Results.Select(ActivityWriter.Write) },
    };

    /// <summary>Decodes what makes an activity a generator; null, with a problem, if that is malformed.</summary>
    internal static Expansion? Read(V1.Activity activity, List<CampaignProblem> problems, int depth)
    {
        V1.Expansion wire = activity.Expansion;
        try
        {
            return new Expansion((ExpansionKind)wire.Kind, wire.Join)
            {
                Body = wire.HasBody ? ReadBody(wire.Body) : null,
                Otherwise = wire.HasOtherwise ? ReadBody(wire.Otherwise) : null,
                Bounds = wire.Bounds is { } bounds ? Read(bounds) : null,
                MaxItems = wire.MaxItems,
                Level = wire.Level,
                Separator = wire.Separator,
                Round = wire.Round,
                Previous = wire.Previous,
                Until = wire.Until.Length == 0 ? null : DataRef.Parse(wire.Until) as DataRef.Output,
                IsDone = wire.Done,
                Generated = wire.Generated,
                SizeBytes = wire.SizeBytes,
                KeyColumn = wire.HasKeyColumn ? wire.KeyColumn : null,
                Pattern = wire.Pattern,
            };
        }
        catch (FormatException bad)
        {
            problems.Add(new CampaignProblem(activity.Name, bad.Message, "write it with the SDK"));
            return null;
        }

        SubCampaign ReadBody(ByteString bytes) => depth < Expansion.MaxLevel
            ? Read(WireParser.Parse(V1.SubCampaign.Parser, bytes.Span), problems, depth + 1)
            : throw new FormatException($"it is nested more than {Expansion.MaxLevel} levels deep");
    }

    internal static SubCampaign Read(V1.SubCampaign wire, List<CampaignProblem> problems, int depth = 0)
    {
        ActivityReader reader = new(problems, depth);
        return new SubCampaign(
            [.. wire.Activities.Select(reader.Read)],
            reader.Read(new V1.Activity { Name = "results", Inputs = { wire.Results } }).Inputs);
    }

    /// <summary>Encodes and compresses a result; empty for none.</summary>
    internal static ByteString Encode(ExpansionResult? result)
    {
        if (result is null)
        {
            return ByteString.Empty;
        }

        byte[] plain = new V1.ExpansionResult
        {
            Items = { result.Items },
            SubCampaign = result.SubCampaign is { } body ? Write(body) : null,
        }.ToByteArray();
        byte[] packed = new byte[BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        Invariant.That(
            BrotliEncoder.TryCompress(plain, packed, out int length, BrotliQuality, BrotliWindow),
            "the buffer has the maximum compressed length");
        return ByteString.CopyFrom(packed, 0, length);
    }

    /// <summary>A result as agents will read it from the log; null if it is too large for that.</summary>
    internal static ExpansionResult? AsLogged(ExpansionResult result) =>
        Encode(result) is { Length: <= MaxCompressedBytes } packed ? Decode(packed) : null;

    /// <summary>Decodes a result; null if there is none, or if it is malformed or too large.</summary>
    internal static ExpansionResult? Decode(ByteString packed)
    {
        if (packed.IsEmpty)
        {
            return null;
        }

        byte[] plain = System.Buffers.ArrayPool<byte>.Shared.Rent(MaxResultBytes);
        try
        {
            if (!BrotliDecoder.TryDecompress(packed.Span, plain.AsSpan(0, MaxResultBytes), out int length))
            {
                return null;
            }

            V1.ExpansionResult wire = WireParser.Parse(V1.ExpansionResult.Parser, plain.AsSpan(0, length));
            List<CampaignProblem> problems = [];
            SubCampaign? body = wire.SubCampaign is null ? null : Read(wire.SubCampaign, problems);
            return problems.Count == 0 ? new ExpansionResult([.. wire.Items], body) : null;
        }
        catch (FormatException)
        {
            return null;
        }
        finally
        {
            System.Buffers.ArrayPool<byte>.Shared.Return(plain);
        }
    }

    internal static V1.ProgramBounds? Write(ProgramBounds? bounds) => bounds is null ? null : new()
    {
        Activities = Write(bounds.Activities),
        Secrets = { bounds.Secrets },
        Firing = { bounds.Firing.Select(ActivityWriter.Write) },
    };

    // An older agent skips the field, so a bad reference must not make the campaign invalid.
    internal static ProgramBounds? Read(V1.ProgramBounds? wire) =>
        wire is null ? null : new(Read(wire.Activities ?? new()), [.. wire.Secrets])
        {
            Firing = [.. wire.Firing.Select(ReadFired).OfType<ActivityInput>()],
        };

    private static ActivityInput? ReadFired(V1.Input wire)
    {
        try
        {
            return new ActivityInput(DataRef.Parse(wire.Reference), wire.Name);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static V1.ExpansionBounds Write(ExpansionBounds bounds) => new()
    {
        Plugins = { bounds.Plugins },
        Placements = { bounds.Placements },
        Data = { bounds.Data },
        MaxActivities = bounds.MaxActivities,
        MaxDepth = bounds.MaxDepth,
    };

    private static ExpansionBounds Read(V1.ExpansionBounds wire) => new()
    {
        Plugins = [.. wire.Plugins],
        Placements = [.. wire.Placements],
        Data = [.. wire.Data],
        MaxActivities = wire.MaxActivities,
        MaxDepth = wire.MaxDepth,
    };
}
