using System.Diagnostics;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;
using static Swarm.Sdk.StepFile;

namespace Swarm.IntegrationTests.Execution;

/// <summary>Bash reads the values and lists of a step's script as the words that its author meant.</summary>
public sealed class ScriptWordTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-it-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("2")]
    [InlineData("--fast  -k *")]
    [InlineData("it's \"$HOME\" `id` \\\\ \\$x; é")]
    [InlineData("two\nlines")]
    public async Task A_text_is_one_word_in_every_position(string typed)
    {
        Campaign campaign = new("c") { Arguments = ["--tool.flags", typed] };
        string v = campaign.Parameter<string>("tool.flags", "");
        campaign.Step("s").Bash($"""
            printf '[%s]' '{v}' "{v}" {v}>f; cat f
            x=`printf '[%s]' {v}`; printf %s "$x"
            cat <<END
            [{v}]$(printf '[%s]' {v} '{v}')
            END
            """);

        Assert.Equal(string.Concat(Enumerable.Repeat($"[{typed}]", 7)) + "\n", await RunLastAsync(campaign));
    }

    [Fact]
    public async Task Numbers_have_no_exponent_and_times_are_seconds()
    {
        Campaign campaign = new("c")
        {
            Arguments = ["--n", "0.00001", "-2.5e-8", "1.5e21", "1234567890123456.5", "30.0", "--t", "2d", "1s500ms"],
        };
        (double[] n, TimeSpan[] t) = (campaign.Parameter<double[]>("n", ""), campaign.Parameter<TimeSpan[]>("t", ""));
        campaign.Step("s").Bash($"echo {n} {t} {n[0]:0e0} {t[0]:c} $(({n[4]}>3))");

        Assert.Equal(
            "0.00001 -0.000000025 1500000000000000000000 1234567890123456.5 30 172800 1.5 1e-5 2.00:00:00 1\n",
            await RunLastAsync(campaign));
    }

    [Theory]
    [Trait("Tier", "Full")]
    [InlineData(5)]
    [InlineData(50_000)]
    public async Task A_gather_of_any_size_gives_the_same_words(int count)
    {
        Campaign campaign = new("c");
        Swarm.Sdk.Activity[] all =
        [
            .. Enumerable.Range(0, count).Reverse()
                .Select(i => campaign.Step("count", $"sample {i}").Bash($"t > {Out("counts-of-each-gene.txt")}")),
        ];
        string[] paths = [.. all.Select(one => $"in/{one.Name}/counts-of-each-gene.txt")];
        _folder.CreateSubdirectory(paths[1]);
        campaign.Step("all").Bash($"""
            IFS=,; cd /; env printf '%s\n' {all} | cat
            echo "{all}"
            echo {all.Survivors().Select(one => IfGiven("+", one))}
            """);

        string output = await RunLastAsync(campaign);

        Assert.Equal(
            [.. paths, string.Join(' ', paths), $"+ + {paths[1]}{string.Concat(Enumerable.Repeat(" +", count - 2))}"],
            output.TrimEnd().Split('\n'));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_list_that_no_program_can_take_gets_a_warning_and_works_with_xargs()
    {
        Campaign campaign = new("c");
        IEnumerable<string> words = Enumerable.Repeat(new string('x', 1000), 7000);
        campaign.Step("s").Bash($"printf '%s\\0' {words} | xargs -0 echo | wc -w");

        Assert.Equal("7000\n", await RunLastAsync(campaign));
        Assert.Contains("more than 6 MiB", Assert.Single(campaign.Warnings), StringComparison.Ordinal);
    }

    private async Task<string> RunLastAsync(Campaign campaign)
    {
        FrozenCampaign frozen = await campaign.FreezeAsync(default);
        ActivitySpec spec = frozen.Graph.Activities[^1];
        foreach (LocalFile file in frozen.Files)
        {
            File.Copy(file.FullPath, Path.Combine(_folder.FullName, file.Carried.Path));
        }

        ProcessStartInfo start = new("/bin/bash", ["-c", spec.Arguments[0]])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
        };
        foreach ((string name, string value) in spec.Environment)
        {
            start.Environment[name] = value;
        }

        using Process bash = Process.Start(start)!;
        return await bash.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(2));
    }
}
