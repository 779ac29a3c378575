using System.Reflection.PortableExecutable;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>The command that <c>install.sh</c> installed from a clone, after the clone was removed.</summary>
[Collection(InstallationCollection.Name)]
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class InstallScriptTests(SourceBuild build)
{
    private static string Script => Path.Combine(SwarmBinary.Repository, "install.sh");

    [RequiresTool(
        "nats-server", "bowtie2", "samtools", "bcftools", "bwrap",
        "/usr/share/doc/bowtie2/examples/reads/longreads.fq.gz")]
    public async Task It_runs_variant_calling_from_another_folder_and_matches_the_reference_script()
    {
        await using TestHome user = new();
        string folder = Path.Combine(build.Campaigns, "variant-calling");

        (await build.RunAsync(
            user, SourceBuild.WithoutSources(build.Command, "campaign", "run", $"{folder}/campaign.cs", "--local")))
            .AssertSuccess();
        (await build.RunAsync(
            user, [build.Command, "data", "get", "repository://published/lambda.vcf", "--local"])).AssertSuccess();

        (await build.RunAsync(user, [$"{folder}/by-hand.sh", "by-hand", "1"])).AssertSuccess();
        Assert.Equal(File.ReadAllBytes(user.File("by-hand/lambda.vcf")), File.ReadAllBytes(user.File("lambda.vcf")));
        Assert.InRange(File.ReadLines(user.File("lambda.vcf")).Count(line => line[0] != '#'), 80, 100);
    }

    [Fact]
    public void It_is_compiled_ahead_of_time_and_says_what_to_add_to_the_path()
    {
        using PEReader agent = new(File.OpenRead($"{build.Prefix}/lib/swarm/current/Swarm.Agent.dll"));

        Assert.NotEqual(0, agent.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size);
        Assert.Contains(
            $"export PATH={build.Prefix.Replace(" ", "\\ ", StringComparison.Ordinal)}/bin:\"$PATH\"",
            build.InstallOutput,
            StringComparison.Ordinal);
    }

    [Fact]
    public void An_upgrade_switches_the_command_and_leaves_running_agents_their_files()
    {
        string current = Directory.ResolveLinkTarget($"{build.Prefix}/lib/swarm/current", true)!.FullName;

        Assert.NotEqual(build.FirstBuild, current);
        Assert.True(File.Exists($"{build.FirstBuild}/swarm.dll"));
        Assert.True(File.Exists($"{current}/swarm.dll"));
    }

    [Fact]
    public async Task The_pegasus_commands_outlast_an_upgrade()
    {
        await using TestHome user = new();

        (await build.RunAsync(user, [build.Command, "pegasus", "setup", "pegasus"])).AssertSuccess();

        Assert.Matches("/(current|bin)/swarm", File.ReadAllText(user.File("pegasus/bin/pegasus-status")));
    }

    [Fact]
    public async Task Uninstalling_removes_only_what_was_installed()
    {
        await using TestHome user = new();
        (await build.RunAsync(user, ["cp", "-al", build.Prefix, "copy"])).AssertSuccess();
        File.Delete(user.File("copy/bin/swarm"));
        File.CreateSymbolicLink(user.File("copy/bin/swarm"), user.File("copy/lib/swarm/current/swarm"));
        string other = user.File("copy/bin/other", "");

        (await build.RunAsync(user, [Script, "--prefix", "copy", "--uninstall"])).AssertSuccess();

        Assert.Equal([other], Directory.GetFiles(user.File("copy"), "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Bad_arguments_and_files_of_others_are_refused_before_anything_is_built()
    {
        await using TestHome user = new();
        Directory.CreateDirectory(user.File("taken/bin"));
        string foreign = user.File("taken/bin/swarm", "another program");

        (await build.RunAsync(user, [Script, "--prefix"])).AssertRefused(2, "--prefix needs a folder");
        (await build.RunAsync(user, [Script, "--perfix", "x"])).AssertRefused(2, "'--perfix'", "--help");
        (await build.RunAsync(user, [Script, "--prefix", "taken"])).AssertRefused(1, foreign, "another --prefix");
        (await build.RunAsync(user, [Script, "--prefix", "taken", "--uninstall"])).AssertRefused(1, foreign);
        (await build.RunAsync(user, [Script, "--prefix", $"{foreign}/below"])).AssertRefused(1, "cannot be written");

        Assert.Equal("another program", File.ReadAllText(foreign));
    }
}
