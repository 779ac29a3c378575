using Swarm.Model;
using Swarm.Plugins.Batch;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

public sealed class JobExitRecordTests
{
    private const string Traffic = "rchar: 1000\nwchar: 20\nsyscr: 7\nread_bytes: 4096\n";

    public static TheoryData<string, int, ProgramUsage> Records { get; } = new()
    {
        { $"peak: 2\n0m0.01s 0m0.02s\n1m0.500000s 0m0.250000s\n{Traffic}0\n", 0, new(60_750_000, 0, 1000, 20) },
        { $"0m0,010s 0m0,020s\n0m0,500s 0m0,250s\n{Traffic}0\n", 0, new(750_000, 0, 1000, 20) },
        { "Command terminated by signal 9\npeak: 2\n0m0.0s 0m0.0s\n0m1.0s 0m0.0s\n137\n", 137, new(1_000_000) },
        { "peak: 2\n0m0.0s 0m0.0s\nsamples: 2\nheld: 9\nticks: 150\nelsewhere: 0\n0\n", 0, new(1_500_000, 9216) },
        { "peak: 9\n0m2.0s 0m0.0s\nsamples: 2\nheld: 2\nticks: 150\nelsewhere: 0\n0\n", 0, new(2_000_000, 9216) },
        { "peak: 2\n0m0.0s 0m0.0s\nsamples: 1\nheld: 9\nticks: 50\nelsewhere: 0\n0\n", 0, new(500_000) },
        { $"peak: 2\n0m0.1s 0m0.0s\n{Traffic}samples: 2\nheld: 9\nticks: 1\nelsewhere: 1\n0\n", 0, new() },
        { "3\n", 3, new() },
    };

    [Theory]
    [MemberData(nameof(Records))]
    public void A_record_gives_the_exit_code_and_measured_usage(string record, int code, ProgramUsage usage) =>
        Assert.Equal(new JobExitRecord(code, usage), JobExitRecord.Read(record));

    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("peak: 2\n")]
    [InlineData("0m0.01s 0m0.02s\n0m0.50s 0m0.25s\nrchar: 10\nwchar: 2")]
    public void An_incomplete_record_is_ignored(string record) => Assert.Null(JobExitRecord.Read(record));
}
