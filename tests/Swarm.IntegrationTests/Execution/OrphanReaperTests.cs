using System.Diagnostics;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class OrphanReaperTests
{
    [RequiresTool("setsid")]
    public void A_tool_in_its_own_session_is_left_for_the_runtime_to_reap()
    {
        for (int round = 0; round < 100; round++)
        {
            using Process tool = new() { StartInfo = new("setsid", ["sh", "-c", "exit 7"]) };

            // The child of a thread that has ended passes to the main thread, like an orphan.
            Thread starter = new(() => HostProgram.Start(tool));
            starter.Start();
            starter.Join();
            while (ProcessStat.Read(tool.Id) is not null)
            {
                OrphanReaper.ReapDead();
            }

            Assert.True(tool.WaitForExit(TimeSpan.FromSeconds(30)), "the runtime has missed its exit");
            Assert.Equal(7, tool.ExitCode);
        }
    }
}
