using Google.Protobuf;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>Converts log queries and their chunks to and from protobuf messages.</summary>
internal static class PeerLogs
{
    internal static PeerLogsRequest Write(PeerLogQuery query) => new()
    {
        CampaignId = query.Activity.Campaign.Text,
        Activity = query.Activity.Index,
        Attempt = query.Attempt?.Number ?? 0,
        Follow = query.Follow,
        TailLines = query.TailLines,
    };

    /// <summary>The message shares the chunk's bytes.</summary>
    internal static LogChunk Write(TaskOutputChunk piece)
    {
        LogChunk chunk = new() { Content = UnsafeByteOperations.UnsafeWrap(piece.Content), IsError = piece.IsError };
        if (piece.Offset is { } offset)
        {
            chunk.Offset = offset;
        }

        return chunk;
    }

    internal static TaskOutputChunk Read(LogChunk chunk) =>
        new(chunk.Content.Memory, chunk.IsError, chunk.HasOffset ? chunk.Offset : null);

    /// <summary>Parses a request.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    internal static PeerLogQuery Read(PeerLogsRequest request)
    {
        if (request.Activity < 0 || request.Attempt < 0 || request.TailLines < 0)
        {
            throw new FormatException("the log request contains a negative number");
        }

        return new PeerLogQuery(
            new ActivityId(CampaignId.Parse(request.CampaignId), request.Activity),
            request.Attempt == 0 ? null : new Attempt(request.Attempt),
            request.Follow,
            request.TailLines);
    }
}
