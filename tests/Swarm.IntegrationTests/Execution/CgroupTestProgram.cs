using System.Diagnostics;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// Runs the cgroup tests as a program for <c>tests/kernel.sh</c>, because an emulated machine is too slow for the test
/// host. None is skipped here.
/// </summary>
internal static class CgroupTestProgram
{
    private static void Main()
    {
        Run(tests => tests.The_kernel_kills_a_process_over_the_limit_and_counts_the_kill());
        Run(tests => tests.A_program_starts_in_a_cgroup_as_it_does_outside());
        Run(tests => tests.A_spawn_failure_returns_its_errno());
        Run(tests => tests.KillAll_kills_every_process_in_the_cgroup());
        Console.WriteLine("all passed");
    }

    private static void Run(Action<CgroupTests> test)
    {
        long begin = Stopwatch.GetTimestamp();
        using CgroupTests tests = new();
        test(tests);
        Console.WriteLine($"passed in {Stopwatch.GetElapsedTime(begin).TotalSeconds:f1} s");
    }
}
