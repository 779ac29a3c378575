using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Runs the command of a step without Swarm, each attempt in a new folder.</summary>
internal sealed class PlainFolders(string root)
{
    private int _attempts;

    /// <summary>The reference's own <c>OUTSIDE</c>.</summary>
    internal string Outside { get; } = Directory.CreateDirectory(Path.Combine(root, "outside")).FullName;

    internal async Task<Outcome> RunAsync(string name, Step step, string item, FileTree inputs)
    {
        string[] items = step.Kind == StepKind.Map ? [.. Enumerable.Range(1, step.Count).Select(i => $"{i}")] : [item];
        for (int attempt = 0; attempt <= step.Retries; attempt++)
        {
            string folder = Directory.CreateDirectory(Path.Combine(root, $"{_attempts++}")).FullName;
            inputs.Write(folder);
            bool hasSucceeded = true;
            foreach (string one in items)
            {
                // The wait ends when standard error is closed, so it includes background processes.
                await using ChildProgram program = ChildProgram.Start(
                    ["/bin/bash", "-euo", "pipefail", "-c", step.Command],
                    [new("ITEM", one), new("OUTSIDE", Outside), new("SWARM_ACTIVITY", name), new("SWARM_AGENT", "-")],
                    folder);
                hasSucceeded &= (await program.WaitAsync(TestHome.CommandTimeout)).ExitCode == 0;
            }

            if (hasSucceeded)
            {
                return new Outcome(step, ActivityState.Completed, Need.Must)
                {
                    Outputs = FileTree.Merge(
                        step.Writes.Select(output => FileTree.Read(Path.Combine(folder, output)).Under(output))),
                    Runs = Witness.Take(Outside),
                };
            }
        }

        return new Outcome(step, ActivityState.Failed, Need.Must) { Runs = Witness.Take(Outside) };
    }
}
