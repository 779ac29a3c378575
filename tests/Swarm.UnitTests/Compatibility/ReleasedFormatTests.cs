using Swarm.Simulation;
using Swarm.Tests;
using Xunit;

namespace Swarm.UnitTests.Compatibility;

/// <summary>The recordings of the releases.</summary>
public sealed class ReleasedFormatTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-released-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(
        "v1", "found the swarm", "campaign completed of 3", "campaign half-done of 3", "half-done/0#1 succeeded")]
    [InlineData("v2", "campaign review of 3", "campaign growing of 6", "tail/1#1 succeeded")]
    [InlineData("v3", "campaign pipeline of 5", "pipeline/1#1 succeeded", "tail/1#1 succeeded")]
    [InlineData("v4", "campaign pipeline of 5", "pipeline/1#1 succeeded", "tail/1#1 succeeded")]
    [InlineData("v5", "campaign pipeline of 5", "pipeline/1#1 succeeded", "tail/1#1 succeeded")]
    public void A_released_recording_is_decoded_and_printed_to_its_end(string release, params string[] expected)
    {
        ReleasedFixture.ExtractTo(release, _folder);
        using FileStream recording = File.OpenRead(Path.Combine(_folder, "alpha.recording"));
        List<string> lines = [];

        Assert.Null(new Replay(recording, lines.Add).Run());

        Assert.Equal(recording.Length, recording.Position);
        Assert.All(expected, text => Assert.Contains(lines, line => line.Contains(text, StringComparison.Ordinal)));
    }

    [Fact]
    public void No_fixture_holds_a_private_key()
    {
        foreach (string release in ReleasedFixture.Releases)
        {
            ReleasedFixture.ExtractTo(release, Directory.CreateDirectory(Path.Combine(_folder, release)).FullName);
        }

        Assert.DoesNotContain(
            Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories),
            file => Path.GetExtension(file) is ".key" or ".secret" or ".token"
                || File.ReadAllText(file).Contains("PRIVATE KEY", StringComparison.Ordinal));
    }
}
