using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>The grouping of activities by name.</summary>
public sealed class ActivityKindsTests
{
    [Theory]
    [InlineData("align-s1,merge,align-s22", "align-*,merge,align-*")]
    [InlineData("align chunk-01,frame 07,mAdd_ID0000003", "align chunk-*,frame *,mAdd_*")]
    [InlineData("bowtie2-s1,fit[3],fit(lr=0.1)", "bowtie2-*,fit[*,fit(*")]
    [InlineData("gc-liver,plot-all,gc-lung,gc-skin", "gc-*,plot-all,gc-*,gc-*")]
    [InlineData("make-index,make-report", "make-index,make-report")]
    [InlineData("t1,t2,t10,md5", "t*,t*,t*,md5")]
    [InlineData("s1-map,s1-sort,s1-call,s2-map,s3-map", "s*-map,s1-sort,s1-call,s*-map,s*-map")]
    [InlineData("bowtie2-liver,bowtie2-lung,bowtie2-skin", "bowtie2-*,bowtie2-*,bowtie2-*")]
    [InlineData("1,2,3,-,-1,,é-1", "*,*,*,-,-1,,é-*")]
    public void Names_that_differ_in_a_sample_or_number_are_one_kind(string names, string expected)
    {
        string[] all = names.Split(',');

        ActivityKinds kinds = new(all.Length, i => (all[i], "shell"));

        Assert.Equal(expected, string.Join(',', all.Select((_, i) => kinds.All[kinds.IndexOf(i)].Name)));
        Assert.Equal(expected.Split(',').Distinct(), kinds.All.Select(kind => kind.Name));
    }

    [Fact]
    public void Activities_of_different_plugins_are_different_kinds()
    {
        (string, string)[] all =
            [("a-1", "shell"), ("a-2", "slurm"), ("t1", "shell"), ("t2", "slurm"), ("t3", "shell")];

        Assert.Equal([("a-*", "shell"), ("a-*", "slurm"), .. all[2..]], new ActivityKinds(all.Length, i => all[i]).All);
    }
}
