using System.IO.Compression;
using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>
/// A file with a log and its snapshots: length-delimited protobuf messages, compressed with Brotli. An entry that
/// causes a snapshot is followed by that snapshot, and by a pack of the campaigns that it archived.
/// </summary>
internal static class StoredLog
{
    /// <summary>Replays a log, and writes it with the snapshots that this build takes.</summary>
    internal static void Write(string path, IEnumerable<AgentInput.LogEntryRead> log)
    {
        using BrotliStream file = new(File.Create(path), CompressionLevel.SmallestSize);
        LogReplay replay = new();
        foreach (V1.RecordedStep entry in log.Select(InputCodec.Write))
        {
            entry.WriteDelimitedTo(file);
            if (replay.Apply(entry) is { } snapshot)
            {
                snapshot.Image.WriteDelimitedTo(file);
                snapshot.Archived.WriteDelimitedTo(file);
            }
        }
    }

    /// <summary>The entries of a file, each with the snapshot that it caused or null.</summary>
    internal static List<(V1.RecordedStep Entry, EncodedSnapshot? Snapshot)> Read(string path)
    {
        using MemoryStream bytes = new();
        using (BrotliStream file = new(File.OpenRead(path), CompressionMode.Decompress))
        {
            file.CopyTo(bytes);
        }

        List<(V1.RecordedStep Entry, EncodedSnapshot? Snapshot)> log = [];
        bytes.Position = 0;
        while (bytes.Position < bytes.Length)
        {
            V1.RecordedStep step = V1.RecordedStep.Parser.ParseDelimitedFrom(bytes);
            if (step.Loaded is null)
            {
                log.Add((step, null));
            }
            else
            {
                log[^1] = (log[^1].Entry, new EncodedSnapshot(step, V1.ArchivePack.Parser.ParseDelimitedFrom(bytes)));
            }
        }

        return log;
    }
}
