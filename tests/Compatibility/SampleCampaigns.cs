using Swarm.Sdk;

/// <summary>
/// The campaigns of the compatibility fixture, written against the first released SDK. Do not edit them: tests compare
/// what today's SDK makes of this source with what that SDK made of it.
/// </summary>
internal static class SampleCampaigns
{
    private const string Bash = "/bin/bash";

    /// <summary>Builds a campaign whose id is its name, and writes its local files into a folder.</summary>
    internal static Campaign Build(string name, string folder)
    {
        File.WriteAllText(Path.Combine(folder, "words.txt"), "stored data opens\n");
        File.WriteAllText(Path.Combine(folder, "script.py"), "print(1)\n");
        Campaign campaign = new(name, id: name, file: Path.Combine(folder, "campaign.cs"));
        switch (name)
        {
            case "completed":
                Activity copy = campaign.Shell("copy", "cp words.txt a.txt; echo copied; echo note >&2", shell: Bash)
                    .Reads("words.txt").Writes("a.txt").On("beta");
                Activity upper = campaign.Shell("upper", "tr a-z A-Z < a.txt > b.txt", shell: Bash)
                    .Reads(copy.Output).Writes("b.txt").On("alpha").Repeatable();
                campaign.Shell("flaky", "[ $SWARM_ATTEMPT != 1 ] && mkdir -p d && seq 3 > d/c.txt", shell: Bash)
                    .Writes("d/").Retry(1).After(upper).On("alpha");
                break;
            case "failed":
                Activity fails = campaign.Shell("fails", "echo broken >&2; exit 3", shell: Bash).Retry(1).On("alpha");
                campaign.Noop("skipped").After(fails);
                break;
            case "canceled":
                campaign.Noop("never").After(campaign.Run("sleeps", "sleep", "600").On("alpha"));
                break;
            case "half-done":
                Activity first = campaign.Shell("first", "echo one > one.txt", shell: Bash).Writes("one.txt");
                Activity second = campaign
                    .Shell(
                        "second", "[ $SWARM_ATTEMPT = 1 ] && sleep 600; (cat one.txt; echo two) > two.txt", shell: Bash)
                    .Reads(first.Output).Writes("two.txt");
                campaign.Shell("third", "(cat two.txt; echo three) > three.txt", shell: Bash)
                    .Reads(second.Output).Writes("three.txt");
                break;
            case "every-method":
                AddEveryMethod(campaign);
                break;
            default:
                throw new ArgumentException($"There is no sample campaign '{name}'.", nameof(name));
        }

        return campaign;
    }

    // Only serialized: no agent of the fixture can run it.
    private static void AddEveryMethod(Campaign campaign)
    {
        Activity shell = campaign.Shell("shell", "./script.py 'two words' \"and more\"", script: "script.py")
            .Reads(new Input("words.txt").As("in.txt"), "instrument://raw/", "https://example.org/a.dat")
            .Writes("out.txt", "parts/", "*.csv").Env("MODE", "fast").Needs(cores: 0.5, memory: "2GiB", gpus: 1)
            .On("tag:gpu").Retry(2).Within(TimeSpan.FromMinutes(5)).Takes(TimeSpan.FromSeconds(90)).Intermediate();
        Activity run = campaign.Run("run", "/bin/echo", "ü", "").By("slurm").With("partition", "debug")
            .Reads(shell.Output["out.txt"].As("renamed.txt")).WorksIn("@agentdir/scratch")
            .LeavesIn("@agentdir/results");
        Activity python = campaign.Python("python", "script.py", "--n", "3").Writes("p.txt").Repeatable();
        campaign.Map("count", "echo {index}").ForEach(4).After(run, python);
        campaign.Map("grid", "echo {rate} {depth}", engine: "dask").ForEach("rate", [0.5, 0.25])
            .ForEach("depth", [1, 2]);
        campaign.Workflow("workflow", "snakemake", "script.py", "all");
        campaign.Function("function", "hpc://bin/", "Tool.Program.Fit", 3, "text", 0.5, true);
        campaign.Plugin("plugin", "site-plugin", "argument").With("key", "value");
        campaign.Transfer("transfer", from: python.Output, to: "archive://kept/");
        campaign.Noop("noop");
    }
}
