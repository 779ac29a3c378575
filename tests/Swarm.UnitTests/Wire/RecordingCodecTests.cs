using System.Buffers;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Wire;

[Trait("Tier", "Full")]
public sealed class RecordingCodecTests
{
    private static readonly RecordedProcess s_process = new(
        AgentId.Parse("a"),
        "1.2.3",
        ulong.MaxValue - 1,
        new CoreSettings
        {
            Capabilities = new(["noop"], ["t"], ["A"], new Resources(3000, 1L << 40, 2), 1500),
            PublicKey = FakeSignatures.KeyOf(AgentId.Parse("a")),
            Endpoint = "a:1",
            MayFound = true,
        });

    private static Gen<RecordedStep[]> Recordings =>
        (from micros in ValueGenerators.Longs
         from effects in ValueGenerators.Ints
         from input in AgentInputGenerators.All
         select new RecordedStep(new Instant(micros), effects, input)).ArrayOf();

    [Fact]
    public void The_generator_covers_every_input_type()
    {
        HashSet<Type> made =
            [.. AgentInputGenerators.All.Sample(3000, new Rnd(1), 50).Select(input => input.GetType())];

        Assert.Equal(typeof(AgentInput).GetNestedTypes().ToHashSet(), made);
    }

    [Fact]
    public void Every_recording_round_trips() => Check.QuickThrowOnFailure(Prop.ForAll(
        Recordings.ToArbitrary(),
        steps =>
        {
            using MemoryStream recording = new(Write(steps));

            Assert.Equal(Shape.Of(s_process), Shape.Of(RecordingCodec.ReadProcess(recording)));
            Assert.Equal(Shape.Of(steps), Shape.Of(ReadAll(recording)));
        }));

    [Fact]
    public void A_torn_recording_is_read_up_to_its_last_whole_step() => Check.QuickThrowOnFailure(Prop.ForAll(
        Recordings.Where(steps => steps.Length > 0).ToArbitrary(),
        Gen.Choose(1, int.MaxValue).ToArbitrary(),
        (steps, cut) =>
        {
            byte[] whole = Write(steps);
            int begin = Write([]).Length;
            using MemoryStream recording = new(whole, 0, begin + (cut % (whole.Length - begin)));
            RecordingCodec.ReadProcess(recording);

            RecordedStep[] read = ReadAll(recording);

            Assert.True(read.Length < steps.Length);
            Assert.Equal(Shape.Of(steps[..read.Length]), Shape.Of(read));
        }));

    [Fact]
    public void A_corrupt_recording_throws_only_documented_exceptions() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(500),
        Prop.ForAll(
            Damage.To(Recordings.Select(Write)).ToArbitrary(),
            bytes =>
            {
                Exception? refusal = Record.Exception(() =>
                {
                    using MemoryStream recording = new(bytes);
                    RecordingCodec.ReadProcess(recording);
                    ReadAll(recording);
                });

                Assert.True(refusal is null or FormatException or SwarmException, refusal?.ToString());
            }));

    private static byte[] Write(RecordedStep[] steps)
    {
        ArrayBufferWriter<byte> bytes = new();
        RecordingCodec.Write(s_process, bytes);
        Array.ForEach(steps, step => RecordingCodec.Write(step, bytes));
        return bytes.WrittenSpan.ToArray();
    }

    private static RecordedStep[] ReadAll(Stream recording)
    {
        List<RecordedStep> steps = [];
        while (RecordingCodec.ReadStep(recording) is { } step)
        {
            steps.Add(step);
        }

        return [.. steps];
    }
}
