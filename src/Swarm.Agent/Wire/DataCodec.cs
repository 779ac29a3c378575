using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PeerEnvelope.Types;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes data requests and offers.</summary>
internal static class DataCodec
{
    internal static Raw.Need Write(DataRequest need) => new()
    {
        Number = need.Number,
        Digest = need.Digest is { } digest ? ModelCodec.Encode(digest) : null,
        At = need.At?.ToString() ?? "",
        SizeBytes = need.SizeBytes,
        IsSizeOnly = need.IsSizeOnly,
        WaitId = need.WaitId,
        TakesRefusal = need.TakesRefusal,
        Reader = need.Reader?.Name ?? "",
        ReaderGroups = { need.Reader?.Groups ?? [] },
        KeptPaths = { need.KeptPaths ?? [] },
    };

    internal static DataRequest Read(Raw.Need wire)
    {
        Digest? digest = wire.Digest is null ? null : ModelCodec.Decode(wire.Digest);
        DataRef.At? at = wire.At.Length == 0 ? null : ReadAt(wire.At);
        return digest is null && at is null
            ? throw new FormatException("a data request names neither a digest nor a path")
            : new DataRequest(
                WireCheck.NonNegative(wire.Number, "a data request's number"),
                digest,
                at,
                WireCheck.NonNegative(wire.SizeBytes, "a content's length"))
            {
                IsSizeOnly = wire.IsSizeOnly,
                WaitId = wire.WaitId,
                TakesRefusal = wire.TakesRefusal,
                Reader = wire.Reader.Length == 0 ? null : new CampaignOwner(wire.Reader, [.. wire.ReaderGroups]),
                KeptPaths = wire.KeptPaths.Count == 0 ? null : [.. wire.KeptPaths],
            };
    }

    internal static Raw.Offer Write(DataOffer offer) => new()
    {
        Holder = offer.Holder.Text,
        Endpoint = offer.Endpoint,
        SizeBytes = offer.SizeBytes,
        Digest = ModelCodec.Encode(offer.Digest),
        ActiveTransfers = offer.ActiveTransfers,
        Executable = offer.Executable,
        ModeMask = offer.ModeMask,
        IsPending = offer.IsPending,
        OmittedFiles = offer.OmittedFiles,
        Refusal = offer.Refusal,
    };

    internal static DataOffer Read(Raw.Offer wire) => new(
        AgentId.Parse(wire.Holder),
        wire.Endpoint,
        WireCheck.NonNegative(wire.SizeBytes, "a content's length"),
        ModelCodec.Decode(wire.Digest),
        WireCheck.NonNegative(wire.ActiveTransfers, "a number of transfers"))
    {
        Executable = wire.Executable,
        ModeMask = wire.ModeMask,
        IsPending = wire.IsPending,
        OmittedFiles = WireCheck.NonNegative(wire.OmittedFiles, "a number of files"),
        Refusal = wire.Refusal,
    };

    private static DataRef.At ReadAt(string text) => DataRef.Parse(text) as DataRef.At
        ?? throw new FormatException($"'{Printable.Of(text)}' is not a path at an agent");
}
