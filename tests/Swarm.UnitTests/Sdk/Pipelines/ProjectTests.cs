using System.Diagnostics;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>What a step sends of the folder of a Snakemake or CWL project.</summary>
public sealed class ProjectTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Hidden_files_and_broken_or_circular_links_stay_behind_and_other_links_are_followed()
    {
        Array.ForEach(
            ["p/Snakefile", "p/.git/config", "p/data/a", "p/data/b", "p/config/.env", "p/config/c.yaml", "far/x"],
            path => _folder.Write(path));
        Array.ForEach(["p/.snakemake/metadata/record", "p/.snakemake/locks/lock"], path => _folder.Write(path));
        File.CreateSymbolicLink(_folder.PathOf("p/broken"), "nothing");
        File.CreateSymbolicLink(_folder.PathOf("p/config/up"), "..");
        File.CreateSymbolicLink(_folder.PathOf("p/linked"), "../far");
        Campaign campaign = _folder.Start();
        campaign.Step("flow").Snakemake("../p", "all", "--config", "n=1");

        CampaignGraph graph = await GraphOf(campaign);

        ActivitySpec flow = Assert.Single(graph.Activities);
        Assert.Equal(["all", "--config", "n=1"], flow.Arguments);
        Assert.Equal(
            ["Snakefile", "config/c.yaml", "data", "linked", ".snakemake/metadata", ".swarm-times"],
            flow.Inputs.Select(input => input.Name));
        Assert.Equal(
            ["Snakefile", "a", "b", "c.yaml", "record", "x"],
            graph.Files.Select(file => RefPath.BaseName(file.Path)).Where(name => name[0] != '.')
                .Order(StringComparer.Ordinal));
        Assert.Equal([new SavedOutput("", "flow")], flow.Results);
    }

    [Fact]
    public async Task A_pipe_stays_behind_in_a_project_and_is_refused_in_another_input()
    {
        Array.ForEach(["p/Snakefile", "p/data/a"], path => _folder.Write(path));
        File.CreateSymbolicLink(_folder.PathOf("p/empty"), "/dev/null");
        using Process making = Process.Start("mkfifo", [_folder.PathOf("p/data/pipe")]);
        await making.WaitForExitAsync();
        Campaign project = _folder.Start();
        project.Step("flow").Snakemake("../p");
        Campaign reader = _folder.Start();
        reader.Step("list").Bash($"ls {new UserFile("data", _folder.PathOf("p"))}");

        ActivitySpec flow = Assert.Single((await GraphOf(project)).Activities);
        SwarmException refused = await Assert.ThrowsAnyAsync<SwarmException>(() => GraphOf(reader));

        Assert.Equal(["Snakefile", "data/a", "empty", ".swarm-times"], flow.Inputs.Select(input => input.Name));
        Assert.Contains("data/pipe' is a pipe, a socket or a device", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_authors_place_for_the_results_replaces_the_default()
    {
        _folder.Write("pipeline/main.cwl");
        Campaign campaign = _folder.Start();
        campaign.Step("flow").Cwl(".", "main.cwl").SavesIn("maps");

        ActivitySpec flow = Assert.Single((await GraphOf(campaign)).Activities);

        Assert.Equal(["main.cwl"], flow.Inputs.Select(input => input.Name));
        Assert.Equal([new SavedOutput("", "maps")], flow.Results);
    }

    [Fact]
    public async Task Only_the_projects_own_step_may_save_a_result_at_one_of_its_files()
    {
        Array.ForEach(["p/Snakefile", "p/total.txt"], path => _folder.Write(path));
        LaunchRequest launch = new() { Results = _folder.PathOf("") };
        Campaign own = _folder.Start(launch);
        own.Step("p").Snakemake("../p").Writes("total.txt");
        Campaign other = _folder.Start(launch);
        other.Step("flow").Snakemake("../p");
        other.Step("sum").Bash($"echo 1 > {StepFile.Result("p/total.txt")}");

        Assert.Single((await GraphOf(own)).Activities);
        Assert.Contains(
            $"its result would replace '{_folder.PathOf("p/total.txt")}', which is an input of the campaign; give",
            await RefusalOf(other));
    }

    [Theory]
    [InlineData("reads: FAR/x", "FAR/x")]
    [InlineData("reads: \"FAR/{sample}.fq\"", "FAR/")]
    [InlineData("location: file://FAR/x", "FAR/x")]
    [InlineData("reads: [../far/x]", "../far/x")]
    [InlineData("reads: ../Snakefile", null)]
    [InlineData("reads: FAR/absent", null)]
    [InlineData("url: https://example.orgFAR/x", null)]
    [InlineData("shell: /bin/sh > /dev/null", null)]
    public void Data_outside_the_project_is_found(string setting, string? path)
    {
        Array.ForEach(["p/Snakefile", "far/x"], name => _folder.Write(name));
        string far = _folder.PathOf("far");
        _folder.Write("p/config/c.yaml", setting.Replace("FAR", far));

        (string File, string Path)? found = OutsidePaths.FindIn(_folder.PathOf("p"), ["Snakefile", "config/c.yaml"]);

        Assert.Equal(path?.Replace("FAR", far), found?.Path);
    }

    [Theory]
    [InlineData("absent", "its project 'absent' is not a folder of this machine")]
    [InlineData("hpc://project", "its project 'hpc://project' is not a folder of this machine")]
    [InlineData("", "its project '' is not a folder of this machine")]
    [InlineData(".", "has neither Snakefile nor workflow/Snakefile")]
    public async Task What_is_no_project_is_refused(string folder, string problem)
    {
        Campaign campaign = _folder.Start();
        campaign.Step("flow").Snakemake(folder);

        Assert.Contains(problem, await RefusalOf(campaign), StringComparison.Ordinal);
    }
}
