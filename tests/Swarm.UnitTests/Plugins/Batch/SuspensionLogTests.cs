using Swarm.Plugins;
using Swarm.Plugins.Batch;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class SuspensionLogTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(5, 10)]
    [InlineData(21, 21)]
    public void An_array_has_run_at_least_as_long_as_its_longest_element(int longest, int seconds)
    {
        File.WriteAllText($"{_folder.CreateSubdirectory("job0")}/suspended0", "50 55\n");
        DateTime end = DateTime.UnixEpoch.AddMinutes(1);

        PluginOutcome outcome = SuspensionLog.Deduct(
            PluginOutcome.Done with { Ran = (DateTime.UnixEpoch, end) }, _folder.FullName, new(0, 0, longest));

        Assert.Equal((end.AddSeconds(-seconds), end), outcome.Ran);
    }

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("10 100\n20 200\n", "", 30)]
    [InlineData("10 100\n", "10 100\n", 10)]
    [InlineData("10 100\n", "10 105\n", 15)]
    [InlineData("10 100\n5 120\n", "50 130\n7 300\n", 57)]
    [InlineData("172800+", "", 172800)]
    [InlineData("x\n-5 100\n99999999999999999999 1\n\n6 50\n", "\0\0", 6)]
    public void Overlapping_suspensions_count_once(string first, string second, int seconds)
    {
        File.WriteAllText($"{_folder.CreateSubdirectory("job0")}/suspended", first);
        File.WriteAllText($"{_folder.CreateSubdirectory("job1")}/suspended7", second);

        Assert.Equal(TimeSpan.FromSeconds(seconds), SuspensionLog.ReadTotal(_folder.FullName));
    }
}
