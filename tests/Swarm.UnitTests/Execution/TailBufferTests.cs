using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Execution.Spawning;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class TailBufferTests
{
    [Fact]
    public void The_buffer_holds_the_end_of_the_input()
    {
        Gen<byte[]> parts = Gen.Choose('a', 'z').Select(c => (byte)c).ArrayOf();
        Gen<(List<byte[]>, int)> cases =
            from chunks in parts.ListOf() from limit in Gen.Choose(1, 60) select (chunks, limit);
        Check.QuickThrowOnFailure(Prop.ForAll(cases.ToArbitrary(), one =>
        {
            (List<byte[]> chunks, int limit) = one;
            TailBuffer tail = new(limit);
            foreach (byte[] part in chunks)
            {
                tail.Add(part);
            }

            byte[] all = [.. chunks.SelectMany(part => part)];
            return tail.ToString() == Encoding.ASCII.GetString(all.AsSpan(Math.Max(0, all.Length - limit)));
        }));
    }

    [Fact]
    public void Invalid_utf8_is_tolerated()
    {
        TailBuffer tail = new(4);
        tail.Add([0xff, 0xfe, (byte)'a']);

        Assert.EndsWith("a", tail.ToString(), StringComparison.Ordinal);
    }
}
