using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>A Python script gets the files that it imports from its own folder.</summary>
public sealed class PythonImportTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly Campaign _campaign;

    public PythonImportTests()
    {
        _campaign = new Campaign("c", file: Path.Combine(_folder.FullName, "campaign.cs"));
        string[] files =
            ["a.py", "b.py", "pkg/__init__.py", "pkg/table.csv", "pkg/__pycache__/x.pyc", "lib/c.py", "lib/big.dat"];
        Array.ForEach(files, file => Write(file, ""));
        Write("deep.py", "def f():\n    import a, deep\n");
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("import os, a as b  # , b", "a.py")]
    [InlineData("import os; import a, \\\r\n  b\r\n", "a.py b.py")]
    [InlineData("from a import (\n  b,\n  c)", "a.py")]
    [InlineData("try: from deep import *\nexcept: pass", "a.py deep.py")]
    [InlineData("import pkg.sub", "pkg/__init__.py pkg/table.csv")]
    [InlineData("from lib import c", "lib/c.py")]
    [InlineData("# import a\nimport lib, numpy\nimportant = b", "")]
    public async Task The_imported_files_are_staged_beside_the_script(string source, string expected)
    {
        Write("main.py", source);
        _campaign.Step("run").Python("scripts/main.py");

        ActivityInput[] added = [.. (await FreezeAsync()).Activities[0].Inputs.Skip(1)];

        Assert.Equal(expected, string.Join(' ', added.Select(input => input.Name)));
        Assert.All(added, input => Assert.Equal($"scripts/{input.Name}", input.Ref.ToString()));
    }

    [Theory]
    [InlineData("python3 -u s/main.py", "s/main.py s/a.py")]
    [InlineData("wc -l s/main.py", "s/main.py")]
    public async Task A_file_that_is_read_is_a_script_if_the_command_gives_it_to_Python(string line, string expected)
    {
        Write("main.py", "import a");
        _campaign.Step("run").Bash(line).Reads(new Input("scripts/main.py").As("s/main.py"));

        Assert.Equal(expected, string.Join(' ', (await FreezeAsync()).Activities[0].Inputs.Select(one => one.Name)));
    }

    [Fact]
    public async Task An_input_of_the_same_name_takes_precedence()
    {
        Write("main.py", "import a, b, pkg");
        Activity make = _campaign.Step("make").Run("true").Writes("b.py");
        _campaign.Step("run").Python("scripts/main.py")
            .Reads(new Input("scripts/a.py").As("a.py"), make.Output, new Input("scripts/pkg").As("pkg"));

        Assert.Equal(
            ["main.py", "a.py", "", "pkg"], (await FreezeAsync()).Activities[1].Inputs.Select(one => one.Name));
    }

    private async Task<CampaignGraph> FreezeAsync() => (await _campaign.FreezeAsync(CancellationToken.None)).Graph;

    private void Write(string name, string text)
    {
        string path = Path.Combine(_folder.FullName, "scripts", name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
