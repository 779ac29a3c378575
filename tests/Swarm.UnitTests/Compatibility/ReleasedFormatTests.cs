using Swarm.Protocol.V1;
using Swarm.Simulation;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Compatibility;

/// <summary>Campaign bytes and recordings of the first release.</summary>
public sealed class ReleasedFormatTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-released-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    // The signature and the meaning of --id both rest on the digest of these bytes.
    [Theory]
    [InlineData("completed")]
    [InlineData("failed")]
    [InlineData("every-method")]
    public async Task An_unchanged_campaign_serializes_to_the_same_bytes(string name)
    {
        byte[] released = ReleasedFixture.Calls.Where(call => call.Method == "/swarm.v1.Control/Submit")
            .Select(call => SubmitRequest.Parser.ParseFrom(call.Messages[0]).Campaign.ToByteArray())
            .Single(bytes => Campaign.Parser.ParseFrom(bytes).Name == name);

        byte[] today = (await SampleCampaigns.Build(name, _folder).FreezeAsync(default)).Bytes.ToArray();

        Assert.Equal(released, today);
    }

    [Fact]
    public void A_released_recording_is_decoded_and_printed_to_its_end()
    {
        ReleasedFixture.ExtractTo(_folder);
        using FileStream recording = File.OpenRead(Path.Combine(_folder, "alpha.recording"));
        List<string> lines = [];

        Assert.Null(new Replay(recording, lines.Add).Run());

        Assert.Equal(recording.Length, recording.Position);
        Assert.All(
            ["found the swarm", "campaign completed of 3", "campaign half-done of 3", "half-done/0#1 succeeded"],
            text => Assert.Contains(lines, line => line.Contains(text, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_fixture_holds_no_private_key()
    {
        ReleasedFixture.ExtractTo(_folder);

        Assert.DoesNotContain(
            Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories),
            file => Path.GetExtension(file) is ".key" or ".secret"
                || File.ReadAllText(file).Contains("PRIVATE KEY", StringComparison.Ordinal));
    }
}
