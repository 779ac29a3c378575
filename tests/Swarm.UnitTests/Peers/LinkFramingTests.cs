using System.Buffers.Binary;
using System.IO.Pipelines;
using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Swarm.Agent.Peers.Links;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>Framed messages round-trip however the bytes are split, and invalid frames are refused.</summary>
public sealed class LinkFramingTests
{
    private const int MaxBytes = 1_000;

    [Fact]
    public async Task Messages_come_whole_and_in_order_however_the_bytes_are_cut()
    {
        Gen<(int[], int)> cuts = from sizes in Gen.Choose(0, 300).ArrayOf()
                                 from piece in Gen.Choose(1, 40)
                                 select (sizes, piece);
        foreach ((int[] sizes, int piece) in cuts.Sample(100))
        {
            EnterReply[] sent = [.. sizes.Select(size => new EnterReply { Log = new string('x', size) })];
            List<byte> bytes = [];
            foreach (EnterReply one in sent)
            {
                bytes.AddRange(await FramedAsync(one));
            }

            Assert.Equal(sent, await ReadAsync([.. bytes], piece));
        }
    }

    [Theory]
    [InlineData("ffffffff")]
    [InlineData("80000000")]
    [InlineData("000003e9")]
    [InlineData("00000002ffff")]
    public Task Oversized_and_malformed_frames_are_refused(string bytes) =>
        Assert.ThrowsAsync<FormatException>(() => ReadAsync(Convert.FromHexString(bytes), 3));

    [Fact]
    public async Task A_truncated_message_is_not_delivered() =>
        Assert.Empty(await ReadAsync((await FramedAsync(new EnterReply { Log = "main" }))[..^1], 3));

    private static async Task<List<EnterReply>> ReadAsync(byte[] bytes, int piece)
    {
        PipeReader reader = PipeReader.Create(new SlicedStream(bytes, piece));
        List<EnterReply> all = [];
        while (await LinkFraming.ReadAsync(reader, EnterReply.Parser, MaxBytes, default) is { } message)
        {
            all.Add(message);
        }

        return all;
    }

    private static async Task<byte[]> FramedAsync(IMessage message)
    {
        using MemoryStream bytes = new();
        PipeWriter writer = PipeWriter.Create(bytes, new StreamPipeWriterOptions(leaveOpen: true));
        await LinkFraming.WriteAsync(writer, message, default);
        Assert.Equal(bytes.Length - sizeof(int), BinaryPrimitives.ReadInt32BigEndian(bytes.ToArray()));
        return bytes.ToArray();
    }

    /// <summary>Returns its bytes in small reads.</summary>
    private sealed class SlicedStream(byte[] bytes, int piece) : MemoryStream(bytes, writable: false)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(piece, buffer.Length)], cancellationToken);
    }
}
