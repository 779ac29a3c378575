using Microsoft.Extensions.Time.Testing;
using Swarm.Plugins.Batch;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class JobSuspensionsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 8)]
    public void The_sum_survives_a_restart_and_grows_meanwhile_if_the_job_was_suspended(bool isLastSuspended, int hours)
    {
        (string path, FakeTimeProvider time) = (Path.Combine(_folder.FullName, "suspended"), new());
        JobSuspensions first = new(path, time);
        foreach (bool? isSuspended in new bool?[] { false, true, null, isLastSuspended })
        {
            time.Advance(TimeSpan.FromHours(1));
            first.OnPolled(isSuspended);
        }

        File.SetLastWriteTimeUtc(path, File.GetLastWriteTimeUtc(path).AddHours(-5));

        Assert.Equal(hours, new JobSuspensions(path, time).Total.TotalHours, 0.1);
    }
}
