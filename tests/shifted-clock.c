// A library for LD_PRELOAD that adds a number of seconds to the wall clock of a process. The number is the first eight
// bytes of the file that SHIFTED_CLOCK names, so all processes see a change at once. File times are not shifted.
//
// Unlike libfaketime it also works for nats-server. Go calls the kernel's vDSO directly, so it is given a copy of that
// image whose symbol table leads here.
#define _GNU_SOURCE
#include <elf.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// A process that gets no variables needs the name built in.
#ifndef SHIFT_FILE
#define SHIFT_FILE (getenv("SHIFTED_CLOCK") ?: "")
#endif

static volatile const int64_t *shift;
static int (*kernel_clock)(clockid_t, struct timespec *);

int clock_gettime(clockid_t clock, struct timespec *now) {
    int failed = kernel_clock && kernel_clock(clock, now) == 0 ? 0 : (int)syscall(SYS_clock_gettime, clock, now);
    if (!failed && shift && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += *shift;
    return failed;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    struct timespec exact;
    (void)zone;
    clock_gettime(CLOCK_REALTIME, &exact);
    TIMESPEC_TO_TIMEVAL(now, &exact);
    return 0;
}

time_t time(time_t *copy) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return copy ? *copy = now.tv_sec : now.tv_sec;
}

static uintptr_t redirect(const Elf64_Ehdr *vdso) {
    size_t size = vdso->e_shoff + vdso->e_shnum * sizeof(Elf64_Shdr);
    char *copy = memcpy(malloc(size), vdso, size);
    Elf64_Shdr *sections = (Elf64_Shdr *)(copy + vdso->e_shoff), *table = sections;
    while (table->sh_type != SHT_DYNSYM) table++;
    Elf64_Sym *symbols = (Elf64_Sym *)(copy + table->sh_offset);
    for (size_t i = 0; i < table->sh_size / sizeof *symbols; i++) {
        uintptr_t target = (uintptr_t)vdso + symbols[i].st_value;
        if (strstr(copy + sections[table->sh_link].sh_offset + symbols[i].st_name, "clock_gettime")) {
            kernel_clock = (int (*)(clockid_t, struct timespec *))target;
            target = (uintptr_t)clock_gettime;
        }
        symbols[i].st_value = target - (uintptr_t)copy;
    }
    return (uintptr_t)copy;
}

__attribute__((constructor)) static void begin(int argc, char **argv) {
    int file = open(SHIFT_FILE, O_RDONLY);
    shift = mmap(NULL, sizeof *shift, PROT_READ, MAP_SHARED, file, 0);
    if (shift == MAP_FAILED) abort();
    close(file);

    // The auxiliary vector follows the arguments and the environment.
    char **end = argv + argc + 1;
    while (*end++) continue;
    for (Elf64_auxv_t *entry = (Elf64_auxv_t *)end; entry->a_type != AT_NULL; entry++)
        if (entry->a_type == AT_SYSINFO_EHDR) entry->a_un.a_val = redirect((Elf64_Ehdr *)entry->a_un.a_val);
}
