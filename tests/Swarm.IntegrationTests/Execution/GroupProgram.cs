using System.Diagnostics;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// Runs the cgroup tests as a program for <c>tests/kernel.sh</c>, because an emulated machine is too slow for the test
/// host. None is skipped here.
/// </summary>
internal static class GroupProgram
{
    private static void Main()
    {
        Run(tests => tests.The_kernel_ends_who_holds_too_much_and_counts_them());
        Run(tests => tests.A_program_begins_in_a_group_as_it_does_elsewhere());
        Run(tests => tests.What_the_system_refuses_is_told_by_its_number());
        Run(tests => tests.Nobody_leaves_a_group_alive());
        Console.WriteLine("all passed");
    }

    private static void Run(Action<GroupTests> test)
    {
        long begin = Stopwatch.GetTimestamp();
        using GroupTests tests = new();
        test(tests);
        Console.WriteLine($"passed in {Stopwatch.GetElapsedTime(begin).TotalSeconds:f1} s");
    }
}
