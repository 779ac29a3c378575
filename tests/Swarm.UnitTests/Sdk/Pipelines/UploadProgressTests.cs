using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>A campaign's program reports its uploads to the command that draws the bar.</summary>
public sealed class UploadProgressTests
{
    [Theory]
    [InlineData(4, "")]
    [InlineData(1 << 19, "1048576 2097152")]
    public void Only_a_large_upload_is_reported_and_its_last_report_is_its_end(int chunk, string expected)
    {
        using StringWriter lines = new();
        UploadProgress progress = new(4L * chunk, lines);

        for (int i = 0; i < 4; i++)
        {
            progress.Add(chunk);
        }

        Assert.Equal(expected, string.Join(' ', lines.ToString().Split('\n').Select(UploadProgress.Read)
            .Where(report => report?.Total == 4L * chunk).Select(report => report!.Value.Sent)));
    }
}
